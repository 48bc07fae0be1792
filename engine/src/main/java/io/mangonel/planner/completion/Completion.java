package io.mangonel.planner.completion;

/**
 * One way to complete the word at the cursor.
 *
 * @param text replaces the word
 * @param label stands for it in a list
 * @param group its kind, in the plural: tables, columns, files and so on
 * @param spaced whether a space follows it
 */
public record Completion(String text, String label, String group, boolean spaced) {}
