package io.mangonel.client;

import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.stream.Collectors;

/**
 * The statements that made a session what it is, in their order, so that it can be set up again on
 * a scheduler that has lost it. One that a later one has overwritten is kept only if something may
 * have read it in between.
 */
final class SessionMemory {
  private static final int CHANGES_MAX = 10_000;

  /**
   * @param name what it changes, for a person
   * @param reads whether its effect may depend on other changes
   * @param overwrites whether it leaves nothing of earlier changes with its name
   */
  record Change(String name, String statement, boolean reads, boolean overwrites) {}

  private final List<Change> changes = new ArrayList<>();

  /** How many of the changes the scheduler has. */
  private int stored;

  /** The idempotency key under which the next change is repeated. */
  private String key = "";

  private boolean changed;
  private boolean incomplete;

  /**
   * Takes note of a statement that was run.
   *
   * @param value the literal that it has given a variable, if the scheduler told it
   */
  void ran(String statement, Optional<String> value) {
    switch (StatementHead.of(statement)) {
      // Its expression may give another value the next time, or none.
      case StatementHead.Setting setting when value.isPresent() ->
          add(
              name(setting),
              "SET VARIABLE " + quoted(setting.name()) + " = " + value.get(),
              false,
              true);
      case StatementHead.Setting setting -> set(setting, statement);
      case StatementHead.Use _ ->
          add("schema", statement, /* reads= */ false, /* overwrites= */ true);
      case StatementHead.CreateView view when view.temporary() ->
          add(name(DefinitionKind.VIEW, view.name()), statement, true, view.orReplace());
      case StatementHead.CreateType type when type.temporary() ->
          add(name(DefinitionKind.TYPE, type.name()), statement, true, type.orReplace());
      case StatementHead.CreateMacro macro when macro.temporary() -> {
        var kind = macro.table() ? DefinitionKind.TABLE_MACRO : DefinitionKind.MACRO;
        add(name(kind, macro.name()), statement, true, macro.orReplace());
      }
      case StatementHead.Drop drop
          when drop.schema().isEmpty() || drop.schema().equalsIgnoreCase("temp") ->
          dropped(drop);
      case StatementHead _ -> {}
    }
  }

  private void set(StatementHead.Setting setting, String statement) {
    List<Token> value = Tokens.of(setting.value() == null ? "" : setting.value());
    // Only a call or a subquery can read the value that it replaces.
    boolean calls = value.stream().anyMatch(Token::opens);
    add(name(setting), statement, value.size() > 1, !calls);
  }

  private void dropped(StatementHead.Drop drop) {
    DefinitionKind kind =
        drop.kind() == DefinitionKind.MACRO && !exists(name(drop.kind(), drop.name()))
            ? DefinitionKind.TABLE_MACRO
            : drop.kind();
    String name = name(kind, drop.name());
    if (exists(name)) {
      // Repeated as it was written, it could drop a shared one of that name.
      String again = "DROP " + kind.keywords() + " IF EXISTS temp." + quoted(drop.name());
      // Without the macro that it has dropped, it would take the table macro.
      boolean twin =
          kind == DefinitionKind.MACRO && exists(name(DefinitionKind.TABLE_MACRO, drop.name()));
      add(name, again, false, !twin);
    }
  }

  private boolean exists(String definition) {
    return changes.reversed().stream()
        .filter(change -> change.name.equals(definition))
        .limit(1)
        .anyMatch(change -> makesSession(change.statement));
  }

  private static String quoted(String name) {
    return '"' + name.replace("\"", "\"\"") + '"';
  }

  private static String name(StatementHead.Setting setting) {
    return (setting.variable() ? "variable " : "") + setting.name().toLowerCase(Locale.ROOT);
  }

  private static String name(DefinitionKind kind, String name) {
    return "temporary " + kind.title() + " " + name.toLowerCase(Locale.ROOT);
  }

  private void add(String name, String statement, boolean reads, boolean overwrites) {
    changes.add(new Change(name, statement, reads, overwrites));
    dropOverwritten();
    if (changes.size() > CHANGES_MAX) {
      changes.removeLast();
      incomplete = true;
    }
    stored = changes.size();
    changed |= makesSession(statement);
  }

  private void dropOverwritten() {
    Set<String> overwritten = new HashSet<>();
    for (int i = changes.size() - 1; i >= 0; i--) {
      Change change = changes.get(i);
      if (overwritten.contains(change.name)) {
        changes.remove(i);
        continue;
      }
      if (change.reads) {
        overwritten.clear();
      }
      if (change.overwrites) {
        overwritten.add(change.name);
      }
    }
  }

  private static boolean makesSession(String statement) {
    return !(StatementHead.of(statement) instanceof StatementHead.Drop);
  }

  /** Whether the scheduler must have a session. */
  boolean isChanged() {
    return changed;
  }

  /** Whether the scheduler lacks some of the changes. */
  boolean isLost() {
    return stored < changes.size();
  }

  /** The scheduler keeps nothing of the session. */
  void lost() {
    stored = 0;
    key = UUID.randomUUID().toString();
    changed = false;
  }

  /** Forgets everything and returns true if some changes were not kept. */
  boolean giveUpIfIncomplete() {
    if (!incomplete) {
      return false;
    }
    incomplete = false;
    changes.clear();
    return true;
  }

  /** Returns the first change that the scheduler lacks. */
  Optional<Change> toRepeat() {
    return isLost() ? Optional.of(changes.get(stored)) : Optional.empty();
  }

  String key() {
    return key;
  }

  /** The scheduler has made the change of {@link #toRepeat}. */
  void repeated() {
    changed |= makesSession(changes.get(stored).statement);
    stored++;
    key = UUID.randomUUID().toString();
  }

  /**
   * The scheduler cannot make the change of {@link #toRepeat}. Returns whether the session is the
   * same without it. A definition that needs it then fails by itself, but a value might not.
   */
  boolean refused() {
    String name = changes.remove(stored).name;
    key = UUID.randomUUID().toString();
    return changes.subList(stored, changes.size()).stream()
        .takeWhile(later ->
            !(later.reads && StatementHead.of(later.statement) instanceof StatementHead.Setting))
        .anyMatch(later -> later.overwrites && later.name.equals(name));
  }

  /** Returns what was changed, for a person. */
  String names() {
    return changes.stream().map(Change::name).distinct().collect(Collectors.joining(", "));
  }
}
