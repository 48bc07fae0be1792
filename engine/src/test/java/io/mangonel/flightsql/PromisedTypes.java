package io.mangonel.flightsql;

import static org.assertj.core.api.Assertions.assertThat;

import io.mangonel.planner.stage.QueryPlan.ResultColumn;
import java.util.List;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.types.pojo.Schema;

/** Makes the check of Flight SQL for tests that read an answer without it. */
public final class PromisedTypes {
  private static final ResultSchemas SCHEMAS = new ResultSchemas(new RootAllocator());

  private PromisedTypes() {}

  public static void check(List<ResultColumn> columns, Schema made) {
    Schema promised = SCHEMAS.of(columns, ResultSchemas.timeZone(made.getFields()));
    assertThat(ResultSchemas.sameLayout(promised.getFields(), made.getFields()))
        .as("promised %s, made %s", promised, made)
        .isTrue();
  }
}
