package io.mangonel.planner.bind;

import io.mangonel.planner.bind.Binding.SharedPlan;
import io.mangonel.planner.bind.Workspace.DescribeKey;
import io.mangonel.planner.database.Json;
import io.mangonel.planner.database.LruCache;
import io.mangonel.planner.database.PlannerLimits;
import io.mangonel.planner.text.LookUp;
import java.sql.SQLException;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * DuckDB's plans of recent statements, as JSON. Look-ups that differ only in their keys share one.
 * Thread-safe.
 */
final class KnownPlans {
  /** A look-up in a table of a thousand columns has a shorter plan. */
  private static final int TEMPLATE_CHARACTERS_MAX = 512 << 10;

  /** Asks DuckDB for a plan. */
  @FunctionalInterface
  interface Source {
    String plan(String sql) throws SQLException;
  }

  /**
   * @param shared null unless the plan was made from a template
   */
  record Plan(String json, @Nullable SharedPlan shared) {
    Plan(String json) {
      this(json, null);
    }
  }

  /** A template costs one more plan, so only the second statement of a shape tries to make it. */
  private sealed interface Shape {
    record SeenOnce() implements Shape {}

    record Unshared() implements Shape {}

    record Shared(PlanTemplate template, String generic) implements Shape {}
  }

  private final LruCache<DescribeKey, String> plans =
      new LruCache<>(
          PlannerLimits.CACHED_PLANS_MAX,
          PlannerLimits.planShare(PlannerLimits.CACHED_PLANS_CHARACTERS_MAX),
          String::length);

  private final LruCache<DescribeKey, Shape> shapes =
      new LruCache<>(
          PlannerLimits.CACHED_PLANS_MAX,
          PlannerLimits.planShare(PlannerLimits.CACHED_PLANS_CHARACTERS_MAX) / 4,
          shape -> shape instanceof Shape.Shared shared ? 2L * shared.generic.length() : 0);

  /** Returns the plan of a statement without parameters, which depends on nothing but the key. */
  Plan of(DescribeKey statement, Source source) throws SQLException {
    Optional<String> known = plans.get(statement);
    if (known.isPresent()) {
      return new Plan(known.get());
    }
    Optional<LookUp> lookUp = LookUp.of(statement.sql());
    return lookUp.isPresent() ? of(statement, lookUp.get(), source) : asked(statement, source);
  }

  private Plan of(DescribeKey statement, LookUp lookUp, Source source) throws SQLException {
    var key = new DescribeKey(lookUp.shape(), statement.scope(), statement.settings());
    return switch (shapes.get(key).orElse(null)) {
      case null -> {
        shapes.put(key, new Shape.SeenOnce());
        yield asked(statement, source);
      }
      case Shape.SeenOnce() -> {
        Plan plan = asked(statement, source);
        if (lasts(plan.json) && plan.json.length() <= TEMPLATE_CHARACTERS_MAX) {
          shapes.put(key, shape(lookUp, plan.json, source));
        }
        yield plan;
      }
      case Shape.Unshared() -> asked(statement, source);
      case Shape.Shared shared -> {
        Optional<String> filled = shared.template.filled(lookUp.keys());
        yield filled.isPresent()
            ? new Plan(filled.get(), new SharedPlan(shared.generic, lookUp.keys()))
            : asked(statement, source);
      }
    };
  }

  private static Shape shape(LookUp lookUp, String json, Source source) throws SQLException {
    String generic = source.plan(lookUp.shape());
    return PlanTemplate.of(generic, json, lookUp.keys())
        .<Shape>map(template -> new Shape.Shared(template, generic))
        .orElseGet(Shape.Unshared::new);
  }

  private Plan asked(DescribeKey statement, Source source) throws SQLException {
    String json = source.plan(statement.sql());
    if (lasts(json) && json.length() <= PlannerLimits.CACHED_PLAN_CHARACTERS_MAX) {
      plans.put(statement, json);
    }
    return new Plan(json);
  }

  /** A text that is compared with a time with a zone gets the offset that the zone has today. */
  private static boolean lasts(String json) {
    return !Json.isError(json) && !json.contains("\"TIME WITH TIME ZONE\"");
  }
}
