package io.mangonel.planner.guard;

import com.google.common.base.Suppliers;
import io.mangonel.planner.bind.Binding;
import io.mangonel.planner.bind.Inspection;
import io.mangonel.planner.bind.StatementBinder;
import io.mangonel.planner.database.LruCache;
import io.mangonel.planner.database.RejectedException;
import io.mangonel.planner.database.SessionSettings;
import io.mangonel.planner.names.CatalogNames;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.names.DefinitionSet;
import io.mangonel.planner.names.Definitions;
import io.mangonel.planner.names.Reference;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.planner.text.TextEdits;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Tokens;
import io.mangonel.rights.Access;
import io.mangonel.rights.DeniedException;
import io.mangonel.rights.Privilege;
import io.mangonel.rights.Privileges;
import io.mangonel.rights.Securable;
import java.sql.SQLException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Decides what each kind of statement needs. A kind that it does not know is for admins. It is
 * thread-safe.
 */
public final class StatementGuard {
  /**
   * The values that DuckDB's settings may have while a view hides something. Another value, or a
   * setting that is not listed, could change which rows the view lets through.
   */
  private static final Map<String, String> HARMLESS =
      Map.ofEntries(
          Map.entry("Calendar", "gregorian"),
          Map.entry("default_null_order", "(nulls[ _])?last"),
          Map.entry("default_order", "asc(ending)?"),
          Map.entry("error_on_division_by_zero", "true"),
          Map.entry("ieee_floating_point_ops", "true"),
          Map.entry("integer_division", "false"),
          Map.entry("order_by_non_integer_literal", ".*"),
          Map.entry("scalar_subquery_error_on_multiple_rows", "true"),
          Map.entry(SessionSettings.TIME_ZONE, ".*"));

  private final StatementBinder binder;
  private final LruCache<String, TextUses> uses = LruCache.byText();
  private final VisibleCatalog visible = new VisibleCatalog();
  private final Supplier<Set<String>> ownFunctions;

  /** A statement with all that its check depends on. */
  public record Asked(
      String sql,
      SortedMap<String, String> settings,
      Definitions definitions,
      String directory,
      Access access) {
    String schema() {
      return settings.getOrDefault(SessionSettings.SCHEMA, Definition.MAIN);
    }
  }

  public StatementGuard(StatementBinder binder) {
    this.binder = binder;
    this.ownFunctions =
        Suppliers.memoize(() ->
            Set.copyOf(
                binder.ask("SELECT lower(function_name) FROM duckdb_functions() WHERE internal")));
  }

  /**
   * Checks a statement of a user who has logged in.
   *
   * @param bind binds a query that has passed this check; questions about the catalogue need it
   * @throws DeniedException if a right is missing
   */
  public Permit check(Asked asked, BiFunction<String, Permit, Binding> bind)
      throws RejectedException {
    Privileges user = asked.access.privileges();
    Definitions all = asked.definitions;
    if (user.isAdmin()
        && asked.access.rights().grants().stream()
            .noneMatch(grant -> grant.privilege() == Privilege.OWNER)) {
      return new Permit(UserMacros.addedTo(all, user, false));
    }
    Permit permit =
        Inspection.run(
            binder,
            inspection -> {
              var check =
                  new ReadCheck(inspection, uses, user, new NameLookup(all, asked.schema(), false));
              if (!user.isAdmin()) {
                TokenCheck.requireUnambiguous(asked.sql);
                settings(asked, check);
              }
              statement(asked.sql, asked, user, check);
              return check.permit();
            });
    if (permit.concealed()) {
      SessionSettings.ofDuckDb(asked.settings).forEach(StatementGuard::requireDefault);
    }
    Definitions permitted = permit.definitions();
    if (permit.question()) {
      permitted =
          user.isAdmin()
              ? all
              : Definitions.of(
                  visible.outlined(
                      all, asked.access, asked.settings, sql -> bound(sql, asked, bind)));
    }
    return permit.with(UserMacros.addedTo(permitted, user, permit.question()));
  }

  private static void requireDefault(String setting, String value) {
    if (!SessionSettings.isVariable(setting)
        && !(HARMLESS.containsKey(setting) && value.matches("(?i)" + HARMLESS.get(setting)))) {
      throw DeniedException.because(
          "a setting could change what a view hides from you: RESET " + setting);
    }
  }

  private Binding bound(String sql, Asked asked, BiFunction<String, Permit, Binding> bind) {
    try {
      Permit permit =
          check(new Asked(sql, new TreeMap<>(), asked.definitions, "/", asked.access), bind);
      Binding binding = bind.apply(sql, permit);
      return binding instanceof Binding.Invalid invalid
          ? new Binding.Invalid(permit.told(invalid.message()), null)
          : binding;
    } catch (RejectedException | DeniedException refused) {
      return new Binding.Invalid(String.valueOf(refused.getMessage()), null);
    }
  }

  /** A client can send settings beside its statement, and a variable's value is SQL. */
  private static void settings(Asked asked, ReadCheck check)
      throws RejectedException, SQLException {
    for (var setting : asked.settings.entrySet()) {
      if (SessionSettings.isVariable(setting.getKey())) {
        check.variable(setting.getValue());
      }
    }
  }

  private void statement(String sql, Asked asked, Privileges user, ReadCheck check)
      throws RejectedException, SQLException {
    switch (StatementHead.of(sql)) {
      case StatementHead.Query query -> {
        List<Token> tokens = Tokens.of(sql).stream().filter(token -> !token.isSymbol(';')).toList();
        if (tokens.size() == 3
            && Stream.of("DESCRIBE", "DESC", "SHOW").anyMatch(tokens.getFirst()::is)
            && tokens.get(1).is("FILES")
            && tokens.getLast().kind() == Token.Kind.STRING) {
          check.files().requireRead(user, tokens.getLast().value(), asked.directory);
        } else {
          check.query(sql.substring(query.start(), tokens.getLast().end()), asked.directory);
        }
      }
      case StatementHead.Explain explain ->
          statement(sql.substring(explain.start()), asked, user, check);
      case StatementHead.Copy copy -> {
        check.files().require(user, Privilege.WRITE, copy.target(), asked.directory);
        copy.options().forEach(option -> constant(user, option.value(), "an option of COPY"));
        check.text(copy.select(sql), asked.schema(), asked.directory);
      }
      case StatementHead.CreateView view -> {
        String home =
            creation(
                asked,
                user,
                new Definition(
                    DefinitionKind.VIEW, view.schema(), view.name(), "", view.temporary()));
        constant(user, Objects.requireNonNullElse(view.columns(), ""), "a list of columns");
        check.text(sql.substring(view.bodyStart()), home, asked.directory);
      }
      case StatementHead.CreateMacro macro -> macro(sql, macro, asked, user, check);
      case StatementHead.CreateType type -> {
        String home =
            creation(
                asked,
                user,
                new Definition(
                    DefinitionKind.TYPE, type.schema(), type.name(), "", type.temporary()));
        constant(user, sql.substring(type.bodyStart()), "a type");
        check.text(DefinitionSet.VALUE_OF + sql.substring(type.bodyStart()), home, null);
      }
      case StatementHead.Setting setting -> {
        String value = setting.value();
        if (value != null && SessionSettings.isSchema(setting.name()) && !setting.variable()) {
          requireSchema(asked, user, Tokens.of(value).getFirst().value());
        }
        if (value != null && !user.isAdmin() && Tokens.of(value).size() > 1) {
          check.text("SELECT " + value, asked.schema(), null);
        }
      }
      case StatementHead.Use use -> requireSchema(asked, user, use.schema());
      // The catalogue checks the first two as it commits. The planner rejects the last four.
      case StatementHead.CreateSchema _,
          StatementHead.Drop _,
          StatementHead.Transaction _,
          StatementHead.Empty _,
          StatementHead.Several _,
          StatementHead.Malformed _,
          StatementHead.Other _ -> {}
    }
  }

  private void macro(
      String sql, StatementHead.CreateMacro macro, Asked asked, Privileges user, ReadCheck check)
      throws RejectedException, SQLException {
    String name = macro.name().toLowerCase(Locale.ROOT);
    if (!user.isAdmin()
        && (ownFunctions.get().contains(name)
            || AllowedFunctions.readsFiles(name)
            || name.equals(UserMacros.HAS_ROLE)
            || name.matches("(current_|local(time|timestamp)$).*"))) {
      throw DeniedException.because("only an admin may redefine the function " + name);
    }
    String home =
        creation(
            asked,
            user,
            new Definition(
                macro.table() ? DefinitionKind.TABLE_MACRO : DefinitionKind.MACRO,
                macro.schema(),
                macro.name(),
                "",
                macro.temporary()));
    int at = macro.parametersStart();
    for (TextEdits.Range body : macro.bodies()) {
      constant(user, sql.substring(at, body.start()), "the parameters of a macro");
      at = body.end();
    }
    for (String body : ReadCheck.bodies(sql)) {
      check.text(body, home, asked.directory);
    }
  }

  /**
   * Refuses a name that could take the place of another in other users' views. Returns the
   * definition's schema.
   */
  private static String creation(Asked asked, Privileges user, Definition made) {
    String schema = made.schema().isEmpty() ? asked.schema() : made.schema();
    requireSchema(asked, user, schema);
    if (ReadCheck.FILE_LIKE.matcher(made.name()).find()
        || CatalogNames.isTable(new Reference("", made.name()))) {
      user.requireAdmin("use the name of a system view, or one with . / \\ or #");
    }
    for (Definition other : asked.definitions.named(made.name())) {
      if (!made.temporary()
          && !schema.equalsIgnoreCase(Definition.MAIN)
          && !other.temporary()
          && other.isNamed(made.kind(), Definition.MAIN, made.name())
          && !user.owns(NameLookup.securable(other))) {
        throw DeniedException.because(
            "the name would hide " + NameLookup.securable(other) + ": choose another");
      }
    }
    return schema;
  }

  private static void requireSchema(Asked asked, Privileges user, String name) {
    boolean exists =
        asked.definitions.named(name).stream()
            .anyMatch(each -> each.kind() == DefinitionKind.SCHEMA);
    if (!user.isAdmin()
        && !name.equalsIgnoreCase(Definition.MAIN)
        && !(exists && user.sees(Securable.schema(name)))) {
      throw user.lacks(Privilege.USAGE, Securable.schema(name));
    }
  }

  private static void constant(Privileges user, String text, String place) {
    if (!user.isAdmin()) {
      TokenCheck.requireConstant(text, place);
    }
  }
}
