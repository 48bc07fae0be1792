package io.mangonel.planner;

import io.mangonel.core.Bytes;
import io.mangonel.objectstore.StoreSettings;
import io.mangonel.planner.stage.EngineSettings;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;

/**
 * The entry point of a process that plans one statement and ends: whether it survives that is all
 * that is asked of it (rule T14).
 */
public final class RehearsedPlan {
  /**
   * The line that it prints when planning begins. The exit code does not tell: Java has 1 both
   * after a crash and when its classes are gone, as after an upgrade of the installation.
   */
  public static final String BEGUN = "planning has begun";

  private RehearsedPlan() {}

  /**
   * Standard input has the encoded {@link PlanRequest}. Exit code 0 when it could be planned, or
   * was rejected.
   *
   * @param arguments the {@link StoreSettings#toArgument settings of the stores}, then the data
   *     directories
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    // Libraries log to standard output here, and nobody reads that pipe before the end.
    PrintStream parent = System.out;
    System.setOut(new PrintStream(OutputStream.nullOutputStream(), false, StandardCharsets.UTF_8));
    Bytes input = Bytes.of(System.in.readAllBytes());
    Thread planning =
        Thread.ofPlatform()
            .stackSize(EngineSettings.STACK_BYTES)
            .uncaughtExceptionHandler((_, _) -> System.exit(1))
            .start(() -> plan(PlanRequest.decode(input), arguments, parent));
    planning.join();
    System.exit(0);
  }

  private static void plan(PlanRequest request, String[] arguments, PrintStream parent) {
    List<Path> directories = Arrays.stream(arguments).skip(1).map(Path::of).toList();
    try (Planner planner = Planner.open(directories, StoreSettings.ofArgument(arguments[0]))) {
      parent.println(BEGUN);
      var _ = planner.openPivot(request.sql());
      var _ = planner.plan(request);
    }
  }
}
