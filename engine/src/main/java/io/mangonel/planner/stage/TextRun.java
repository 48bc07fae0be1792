package io.mangonel.planner.stage;

import io.mangonel.planner.stage.StageInput.FileSlice;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Consecutive slices of a task's CSV or JSON files that it reads in the same way.
 *
 * @param table has their rows with the scan's types, as it stands behind FROM; null if the files
 *     are parsed
 */
public record TextRun(List<FileSlice> slices, @Nullable String table) {}
