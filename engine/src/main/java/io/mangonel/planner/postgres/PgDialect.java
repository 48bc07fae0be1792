package io.mangonel.planner.postgres;

import com.google.common.base.Suppliers;
import io.mangonel.planner.ir.Sql;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.postgres.PgTokens.Part;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.planner.text.Parameters;
import io.mangonel.planner.text.TextEdits;
import io.mangonel.planner.text.Token;
import io.mangonel.planner.text.Token.Kind;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites what PostgreSQL's clients write and DuckDB does not take. All other text stays as it is.
 */
public final class PgDialect {
  /** The schema of the catalogue's database that stands for information_schema. */
  static final String INFORMATION = "info";

  private static final int DEPTH_MAX = 100;
  static final int CHARACTERS_MAX = 2 << 20;
  private static final Set<String> TIMES = PgTokens.words("date timestamp timestamptz zone");
  private static final Set<String> USER = PgTokens.words("current_user session_user current_role");
  private static final Set<String> SET_FUNCTIONS =
      PgTokens.words("generate_series pg_partition_ancestors");

  private final PgTokens tokens;
  private final Surroundings surroundings;
  private final boolean catalog;
  private final Supplier<Boolean> hasBarePublic;
  private final PgFunctions functions;
  private final List<Assignment> assignments = new ArrayList<>();
  private int depth;

  /**
   * What a statement may ask about its session.
   *
   * @param setting gives the value of a setting that the connection keeps
   * @param definitions gives those that the user may see
   */
  public record Surroundings(
      String user,
      int processId,
      Function<String, Optional<String>> setting,
      Supplier<List<Definition>> definitions) {
    /** Returns those schemas of the setting search_path that exist, as they are spelt. */
    public List<String> searchPath() {
      String path = setting.apply("search_path").orElse(Definition.MAIN);
      if (path.equals(Definition.MAIN)) {
        return List.of(path);
      }
      var schemas = new TreeMap<String, String>(String.CASE_INSENSITIVE_ORDER);
      schemas.putAll(Map.of(Definition.MAIN, Definition.MAIN, "public", Definition.MAIN));
      definitions.get().stream()
          .filter(each -> each.kind() == DefinitionKind.SCHEMA)
          .forEach(each -> schemas.put(each.name(), each.name()));
      return Arrays.stream(path.split(",", -1))
          .map(name -> name.strip().replace("\"", "").replace("$user", user))
          .flatMap(name -> Stream.ofNullable(schemas.get(name)))
          .distinct()
          .toList();
    }

    /** Returns the only schema beside main in which names are looked up. */
    public String schema() {
      return searchPath().stream().findFirst().orElse(Definition.MAIN);
    }
  }

  /** A call of set_config, which the connection carries out. */
  public record Assignment(String name, String value, boolean local) {}

  /** A statement in DuckDB's SQL. */
  public record Translation(TextEdits edits, List<Assignment> assignments) {}

  /** The text that takes the place of the tokens up to {@code end}. */
  private record Replacement(int end, String text) {}

  private PgDialect(PgTokens tokens, Surroundings surroundings, boolean catalog) {
    this.tokens = tokens;
    this.surroundings = surroundings;
    this.catalog = catalog;
    this.hasBarePublic =
        Suppliers.memoize(() ->
            IntStream.range(0, tokens.size())
                .anyMatch(n -> tokens.name(n).equals("public") && !tokens.at(n + 1, ".")));
    this.functions = new PgFunctions(tokens, this::translated);
  }

  /**
   * @param catalog whether the statement is for the catalogue's database
   */
  public static Translation translate(PgTokens tokens, Surroundings surroundings, boolean catalog) {
    var dialect = new PgDialect(tokens, surroundings, catalog);
    return new Translation(
        dialect.edits(new Part(0, tokens.size()), tokens.sql(), 0), dialect.assignments);
  }

  /** Whether public is another name for main, which it is unless a schema has that name. */
  private boolean publicIsMain() {
    return surroundings.definitions.get().stream()
        .noneMatch(each -> each.isNamed(DefinitionKind.SCHEMA, "public", "public"));
  }

  /**
   * Gives a call in the select list of a subquery or view its name, by which tools select it from
   * outside.
   */
  private @Nullable Replacement namedCall(int i, int limit) {
    if (!tokens.at(i + 1, "(")) {
      return null;
    }
    int open = tokens.enclosing(i);
    int end = tokens.callEnd(i);
    boolean item =
        end < limit
            && (tokens.at(end, ",") || tokens.at(end, "from") || tokens.at(end, ")"))
            && (open < 0
                ? tokens.at(0, "create")
                : tokens.at(open + 1, "select")
                    && (tokens.at(open - 1, "as") || tokens.startsItem(open, "from")))
            && tokens.operandEnd(i) == tokens.next(i + 1)
            && tokens.word(i).matches("(?!cast|try_cast|unnest|unlist)\\w+")
            && tokens.startsItem(i, "select");
    // A statement that expands columns, or names one as DuckDB does, keeps DuckDB's names.
    return item
            && !hasNamesake(i)
            && !hidesOuterColumn(i)
            && IntStream.range(0, tokens.size())
                .noneMatch(n ->
                    tokens.at(n, "columns", "(")
                        || (tokens.name(n).startsWith(tokens.word(i))
                            && tokens.name(n).endsWith(")")))
        ? new Replacement(
            end, translated(new Part(i, end)) + " AS " + Sql.identifier(tokens.word(i)))
        : null;
  }

  /**
   * Whether the select list of a call may have a column that is named like its function, and which
   * it would hide.
   */
  private boolean hasNamesake(int call) {
    int open = tokens.enclosing(call);
    Part query = open < 0 ? new Part(0, tokens.size()) : tokens.inside(open);
    var list = new Part(query.from(), tokens.find(new Part(call, query.to()), "from"));
    return tokens.items(list).stream()
        .anyMatch(item ->
            tokens.name(item.to() - 1).equalsIgnoreCase(tokens.word(call))
                || (item.from() > call
                    && (tokens.at(item.from(), "*") || tokens.at(item.from() + 1, ".", "*"))));
  }

  /** In the WHERE of a lateral subquery, DuckDB prefers an alias to a column from outside. */
  private boolean hidesOuterColumn(int call) {
    int open = tokens.enclosing(call);
    if (!tokens.at(open - 1, "lateral")) {
      return false;
    }
    Part query = tokens.inside(open);
    return IntStream.range(tokens.find(query, "where"), tokens.find(query, "by"))
        .anyMatch(n ->
            tokens.name(n).equals(tokens.word(call))
                && !tokens.at(n - 1, ".")
                && !tokens.at(n + 1, "("));
  }

  private String translated(Part part) {
    return edits(part, tokens.text(part), tokens.get(part.from()).start()).edited();
  }

  private TextEdits edits(Part part, String text, int offset) {
    var edits = new TextEdits(text);
    int characters = 0;
    int i = part.from();
    depth++;
    while (i < part.to() && depth <= DEPTH_MAX && characters <= CHARACTERS_MAX) {
      Replacement replacement = replacement(i, part.to());
      if (replacement == null || replacement.end > part.to()) {
        i++;
      } else {
        int start = tokens.get(i).start();
        boolean joined =
            i > part.from() && tokens.get(i - 1).end() == start && tokens.get(i - 1).isName();
        int end = tokens.get(replacement.end - 1).end();
        Token next = tokens.get(replacement.end);
        boolean touches = next.start() == end && next.kind() == Kind.WORD;
        edits.replace(
            start - offset,
            end - offset,
            (joined ? " " : "") + replacement.text + (touches ? " " : ""));
        characters += replacement.text.length();
        i = replacement.end;
      }
    }
    if (depth-- > DEPTH_MAX || characters > CHARACTERS_MAX) {
      throw new PgException(
          SqlState.LIMIT_EXCEEDED,
          "the statement's casts and calls are too large or nest too deeply");
    }
    return edits;
  }

  private @Nullable Replacement replacement(int i, int limit) {
    if (tokens.at(i - 1, ".") || tokens.at(i - 1, "$")) {
      return null;
    }
    if (tokens.at(i - 2, ":", ":")) {
      int end = tokens.typeEnd(i);
      String type = PgCasts.renamed(tokens.text(new Part(i, end)), catalog);
      return tokens.name(i).equals("public")
          ? qualifier(i)
          : new Replacement(
              end,
              (type.equals(PgCasts.NUMERIC) && !tokens.at(i + 1, "(") ? "VARCHAR::" : "") + type);
    }
    Replacement found = namedCall(i, limit);
    found = found == null ? casts(i, limit) : found;
    found = found == null ? call(i) : found;
    found = found == null ? qualifier(i) : found;
    return found == null ? syntax(i) : found;
  }

  /**
   * Translates an operand with the {@code ::} casts behind it, if the cast depends on the operand.
   */
  private @Nullable Replacement casts(int i, int limit) {
    int end = tokens.operandEnd(i);
    if (end == i || end + 2 >= limit || !tokens.at(end, ":", ":")) {
      return null;
    }
    boolean continues =
        tokens.word(i - 1).matches("date|time|timestamp|timestamptz|zone|interval")
            || tokens.at(i, "over")
            || tokens.at(i, "filter")
            || tokens.at(i, "end")
            || (tokens.at(i, "(")
                && !tokens.name(i - 1).isEmpty()
                && tokens.operandEnd(i - 1) >= i);
    if (continues) {
      return null;
    }
    int typeEnd = tokens.typeEnd(end + 2);
    String next = tokens.at(typeEnd, ":", ":") ? tokens.name(tokens.typeEnd(typeEnd + 2) - 1) : "";
    return cast(new Part(i, end), new Part(end + 2, typeEnd), new Part(i, typeEnd), next);
  }

  /**
   * @param next the type to which the result is cast in turn, or an empty text
   */
  private @Nullable Replacement cast(Part operand, Part type, Part whole, String next) {
    String name = PgCasts.plain(tokens.text(type));
    if (catalog && PgCasts.OBJECT_TYPES.contains(name)) {
      String number = name + "_in(" + translated(operand) + ")";
      return new Replacement(
          whole.to(), isShown(whole, next) ? name + "_out(" + number + ")" : number);
    }
    return PgCasts.ofConstant(
            tokens.text(operand), tokens.constant(operand), tokens.text(type), catalog)
        // Through its text, a floating-point number gets no further digits.
        .or(() ->
            tokens.at(operand.to(), "as")
                    && !tokens.at(operand.from(), "$")
                    && name.matches("numeric|decimal|dec")
                ? Optional.of(
                    "CAST(CAST(" + translated(operand) + " AS VARCHAR) AS " + PgCasts.NUMERIC + ")")
                : Optional.empty())
        .map(text -> new Replacement(whole.to(), text))
        .orElse(null);
  }

  /**
   * An object is shown by its name if it is cast to text or selected. Elsewhere it is its number.
   */
  private boolean isShown(Part whole, String next) {
    if (!next.isEmpty()) {
      return next.equals("text") || next.equals("varchar") || next.equals("name");
    }
    int end = whole.to();
    return tokens.startsItem(whole.from(), "select")
        && (end == tokens.size()
            || tokens.at(end, ",")
            || tokens.at(end, "as")
            || tokens.at(end, "from"));
  }

  private @Nullable Replacement call(int start) {
    int i = tokens.at(start, "pg_catalog", ".") ? start + 2 : start;
    String name = tokens.name(i);
    int end = tokens.next(i + 1);
    if (!tokens.at(i + 1, "(")
        || end == i + 2
        || tokens.at(start - 1, "macro")
        || tokens.at(start - 1, "function")
        || tokens.at(start - 3, "if", "not", "exists")) {
      return null;
    }
    Part inside = tokens.inside(i + 1);
    if (name.equals("cast")) {
      int as = tokens.find(inside, "as");
      String next =
          tokens.at(start - 2, "cast", "(") && tokens.at(end, "as")
              ? tokens.name(end + 1)
              : tokens.at(end, ":", ":") ? tokens.name(end + 2) : "";
      return cast(
          new Part(inside.from(), as), new Part(as + 1, inside.to()), new Part(start, end), next);
    }
    if (name.startsWith("json") && name.matches("jsonb?(_object)?_agg")) {
      return isUsersName(start) ? null : jsonAggregate(i);
    }
    if (catalog
        && SET_FUNCTIONS.contains(name)
        && (!name.equals("generate_series") || !tokens.startsItem(start, "from"))) {
      return new Replacement(end, "unnest(" + name + "(" + translated(inside) + "))");
    }
    if (catalog && name.equals("string_to_array") && tokens.startsItem(start, "from")) {
      return new Replacement(end, "unnest([" + name + "(" + translated(inside) + ")])");
    }
    if (catalog
        && name.startsWith("to_reg")
        && isShown(new Part(start, end), tokens.at(end, ":", ":") ? tokens.name(end + 2) : "")) {
      return new Replacement(
          end, name.substring(3) + "_out(" + name + "(" + translated(inside) + "))");
    }
    String renamed = PgFunctions.RENAMED.get(name);
    if ((renamed != null || PgFunctions.adds(name)) && isUsersName(start)) {
      return null;
    }
    if (renamed != null) {
      return new Replacement(i + 1, renamed);
    }
    String text = ofSession(name, inside).or(() -> functions.call(name, inside)).orElse(null);
    return text == null ? null : new Replacement(end, text);
  }

  /** Whether what looks like a call declares a name, or calls a macro of the user's. */
  private boolean isUsersName(int i) {
    return (tokens.at(i - 1, "as") && !defines())
        || tokens.at(i - 1, "view")
        || tokens.at(tokens.next(i + 1), "as", "(")
        || surroundings.definitions.get().stream()
            .anyMatch(each ->
                each.kind() == DefinitionKind.MACRO
                    && each.name().equalsIgnoreCase(tokens.name(i))
                    && (each.schema().equals(Definition.MAIN)
                        || each.schema().equalsIgnoreCase(surroundings.schema())));
  }

  /** DuckDB's JSON aggregates are macros, which take neither ORDER BY, FILTER nor OVER. */
  private @Nullable Replacement jsonAggregate(int i) {
    Part inside = tokens.inside(i + 1);
    int end = tokens.operandEnd(i) > inside.to() + 1 ? inside.to() + 1 : tokens.callEnd(i);
    if (!tokens.name(i).contains("object")) {
      return new Replacement(end, "to_json(list" + translated(new Part(i + 1, end)) + ")");
    }
    int order = tokens.find(inside, "order", "by");
    var pair = new Part(inside.from(), order);
    return tokens.items(pair).size() != 2
        ? null
        : new Replacement(
            end,
            "('{' || string_agg(CAST(json_object((%s)::VARCHAR, %s) AS TEXT)[2:-2], ',' %s || '}')::JSON"
                .formatted(
                    translated(tokens.items(pair).getFirst()),
                    translated(tokens.items(pair).getLast()),
                    translated(new Part(order, end))));
  }

  /** A view or macro outlives the session, so it must not keep the session's values. */
  private boolean defines() {
    return tokens.at(0, "create")
        || tokens.at(0, "alter")
        || tokens.at(0, "grant")
        || tokens.at(0, "revoke");
  }

  private Optional<String> ofSession(String function, Part inside) {
    return switch (defines() ? "" : function) {
      case "version" ->
          Optional.of(
                  PgLiterals.of(
                      "PostgreSQL " + PgDefaults.VERSION + " (Mangonel), 64-bit", PgType.TEXT))
              .filter(_ -> inside.from() == inside.to());
      case "pg_backend_pid" -> Optional.of("CAST(" + surroundings.processId + " AS INTEGER)");
      case "current_setting" -> setting(tokens.items(inside));
      case "set_config" -> assignment(tokens.items(inside));
      default -> Optional.empty();
    };
  }

  private Optional<String> setting(List<Part> arguments) {
    if (arguments.isEmpty()) {
      return Optional.empty();
    }
    return tokens
        .constant(arguments.getFirst())
        .flatMap(name ->
            assignments.reversed().stream()
                .filter(each -> each.name.equalsIgnoreCase(name))
                .map(Assignment::value)
                .findFirst()
                .or(() -> surroundings.setting.apply(name)))
        .map(value -> PgLiterals.of(value, PgType.TEXT))
        .or(() -> described(arguments))
        .or(() ->
            Optional.of(PgLiterals.of(null, PgType.TEXT))
                .filter(_ ->
                    tokens.constant(arguments.getFirst()).isPresent()
                        && tokens.at(arguments.getLast().from(), "true")));
  }

  private Optional<String> assignment(List<Part> arguments) {
    if (arguments.size() != 3) {
      return Optional.empty();
    }
    Optional<String> name = tokens.constant(arguments.get(0));
    Optional<String> value = tokens.constant(arguments.get(1));
    Optional<String> described = described(arguments);
    if (described.isPresent() || name.isEmpty() || value.isEmpty()) {
      return described;
    }
    String local = tokens.constant(arguments.get(2)).orElse(tokens.text(arguments.get(2)));
    boolean conditional =
        IntStream.range(0, tokens.size())
            .anyMatch(i -> tokens.word(i).matches("case|where|having|limit"));
    // pgAdmin sets a value if the setting exists.
    if (conditional
        && IntStream.range(0, tokens.size())
            .noneMatch(i -> tokens.name(i).matches("pg_(show_all_)?settings"))) {
      throw new PgException(
          SqlState.NOT_SUPPORTED, "set_config cannot depend on a condition: use SET");
    }
    if (!tokens.at(0, "explain") && !tokens.at(0, "describe")) {
      assignments.add(new Assignment(name.get(), value.get(), PgLiterals.bool(local)));
    }
    return Optional.of(PgLiterals.of(value.get(), PgType.TEXT));
  }

  /**
   * Stands for a call about a setting while its parameters are open. Such a statement is only
   * described.
   */
  private Optional<String> described(List<Part> arguments) {
    var call = new StringJoiner(", ", "concat(", ")");
    for (int i = 0; i < arguments.size(); i++) {
      boolean flag = i > 0 && i == arguments.size() - 1;
      call.add("CAST(" + tokens.text(arguments.get(i)) + (flag ? " AS BOOLEAN)" : " AS VARCHAR)"));
    }
    return Optional.of(call.toString()).filter(text -> Parameters.of(text).count() > 0);
  }

  private @Nullable Replacement qualifier(int start) {
    int i =
        tokens.name(start).equals(Definition.DATABASE) && tokens.at(start + 1, ".")
            ? start + 2
            : start;
    boolean qualifies = tokens.at(i + 1, ".");
    return switch (tokens.name(i)) {
      case "pg_catalog" ->
          qualifies && (catalog || tokens.at(i + 3, "(")) ? new Replacement(i + 2, "") : null;
      case "information_schema" ->
          qualifies && catalog ? new Replacement(i + 1, INFORMATION) : null;
      case "public" ->
          isSchema(i) && publicIsMain() ? new Replacement(i + 1, Definition.MAIN) : null;
      default -> qualifies && tokens.name(i).contains(".") ? attached(i) : null;
    };
  }

  /**
   * The catalogue shows the namespace sales of an attached catalogue lake as the schema
   * "lake.sales".
   */
  private @Nullable Replacement attached(int i) {
    String[] parts = tokens.name(i).split("\\.", 2);
    return surroundings.definitions.get().stream()
            .anyMatch(each -> each.isAttached() && each.name().equalsIgnoreCase(parts[0]))
        // A column needs only its table's name.
        ? tokens.at(i + 3, ".")
            ? new Replacement(i + 2, "")
            : new Replacement(i + 1, Sql.identifier(parts[0]) + "." + Sql.identifier(parts[1]))
        : null;
  }

  /** Tells the schema public from an alias, a column or the role of that name. */
  private boolean isSchema(int i) {
    if (!tokens.at(i + 1, ".")) {
      return tokens.at(i - 1, "schema") || (tokens.at(1, "schema") && tokens.at(i - 1, "exists"));
    }
    return tokens.startsItem(i, "from")
        || tokens.at(i + 3, ".")
        || tokens.at(i - 1, ".")
        || tokens.at(i - 1, "view")
        || (tokens.at(i - 1, "on")
            && tokens.enclosing(i) < 0
            && tokens.word(i - 3).matches("policy|mask|exists"))
        || tokens.at(0, "grant")
        || tokens.at(0, "revoke")
        || !hasBarePublic.get();
  }

  private @Nullable Replacement syntax(int i) {
    String word = tokens.word(i);
    if (tokens.get(i).kind() == Kind.STRING
        && tokens.get(i).value().contains("\\")
        && !tokens.string(i).equals(tokens.get(i).value())) {
      return new Replacement(i + 1, Sql.literal(tokens.string(i))); // DuckDB knows fewer escapes.
    }
    if (tokens.get(i).kind() == Kind.STRING && TIMES.contains(tokens.word(i - 1))) {
      return PgLiterals.beforeChrist(tokens.string(i))
          .map(time -> new Replacement(i + 1, time))
          .orElse(null);
    }
    if ((USER.contains(word)
            || (word.equals("user") && (catalog || (tokens.size() == 2 && tokens.at(0, "select")))))
        && !defines()
        && !tokens.at(i - 1, "as")
        && !tokens.at(i + 1, ".")) {
      return new Replacement(
          tokens.at(i + 1, "(", ")") ? i + 3 : i + 1,
          PgLiterals.of(surroundings.user, PgType.TEXT));
    }
    return switch (word) {
      case "bytea" -> typedLiteral(i, PgType.Scalar.BYTEA);
      case "numeric", "decimal" -> typedLiteral(i, PgType.Scalar.NUMERIC);
      case "float" -> typedLiteral(i, PgType.Scalar.FLOAT8);
      case "as" -> castType(i);
      case "operator" -> operator(i);
      case "collate" -> {
        int name = tokens.at(i + 1, "pg_catalog", ".") ? i + 3 : i + 1;
        yield tokens.name(name).equals("default") || (name > i + 1 && tokens.name(name).equals("C"))
            ? new Replacement(name + 1, "")
            : null;
      }
      case "like", "ilike", "~" -> like(i);
      case "!" -> tokens.at(i + 1, "~") ? like(i) : membership(i);
      case "=", "<" -> membership(i);
      case "for" -> lock(i);
      case "tablesample" ->
          (tokens.at(i + 1, "bernoulli", "(") || tokens.at(i + 1, "system", "("))
                  && tokens.text(tokens.inside(i + 2)).matches("[\\d.]+")
              ? new Replacement(
                  tokens.next(i + 2) - 1,
                  tokens.text(new Part(i, tokens.next(i + 2) - 1)) + " PERCENT")
              : null;
      default -> catalog ? ofCatalog(i) : null;
    };
  }

  private @Nullable Replacement typedLiteral(int i, PgType.Scalar type) {
    return tokens.get(i + 1).kind() == Kind.STRING
        ? new Replacement(i + 2, PgLiterals.of(tokens.string(i + 1), type.type()))
        : null;
  }

  private @Nullable Replacement castType(int as) {
    if (!tokens.word(tokens.enclosing(as) - 1).matches("cast|try_cast")
        || tokens.name(as + 1).equals("public")) {
      return null;
    }
    int end = tokens.typeEnd(as + 1);
    String type = tokens.text(new Part(as + 1, end));
    String renamed = PgCasts.renamed(type, catalog);
    return renamed.equals(type) ? null : new Replacement(end, "AS " + renamed);
  }

  private @Nullable Replacement operator(int i) {
    Replacement like = like(i);
    if (like != null || !tokens.at(i + 1, "(", "pg_catalog", ".")) {
      return like;
    }
    int end = tokens.next(i + 1);
    return new Replacement(end, " " + tokens.text(new Part(i + 4, end - 1)) + " ");
  }

  private @Nullable Replacement like(int i) {
    var patterns = new PgPatterns(tokens);
    return patterns
        .at(i)
        .flatMap(like ->
            patterns
                .needingEscape(like.last())
                .map(pattern ->
                    new Replacement(
                        pattern.to(),
                        (like.last() > i ? " " : "")
                            + like.keyword()
                            + " "
                            + translated(pattern)
                            + " ESCAPE '\\'")))
        .orElse(null);
  }

  /**
   * Turns {@code = ANY} and {@code <> ALL} of an array's text into IN, whose strings take the other
   * side's type.
   */
  private @Nullable Replacement membership(int i) {
    if (!tokens.isMembership(i)) {
      return null;
    }
    boolean any = tokens.at(i, "=");
    int open = i + (any ? 2 : 3);
    return tokens
        .constant(tokens.inside(open))
        .map(PgCasts::elements)
        .map(list ->
            new Replacement(
                tokens.next(open),
                (any ? " IN (" : " NOT IN (")
                    + (list.isEmpty() ? "SELECT NULL WHERE false" : list)
                    + ")"))
        .orElse(null);
  }

  /** No statement changes a row, so there is nothing to lock. */
  private @Nullable Replacement lock(int i) {
    int end =
        i
            + (tokens.at(i + 1, "no", "key")
                ? 4
                : tokens.at(i + 1, "key") || tokens.at(i + 1, "read") ? 3 : 2);
    boolean locks = Set.of("update", "share", "only").contains(tokens.word(end - 1));
    end += tokens.at(end, "nowait") ? 1 : tokens.at(end, "skip", "locked") ? 2 : 0;
    boolean ofQuery =
        end == tokens.size()
            || (tokens.at(end, ")") && tokens.at(tokens.enclosing(i) + 1, "select"));
    return locks && ofQuery ? new Replacement(end, "") : null;
  }

  /** Braces are also an empty JSON object, and a place in DuckDB's {@code format}. */
  private boolean mayBeArray(int string) {
    if (tokens.at(string + 1, ":", ":") || tokens.at(string - 2, "cast", "(")) {
      int type = string + (tokens.at(string + 1, "as") ? 2 : 3);
      int end = tokens.typeEnd(type);
      while (tokens.at(end, ":", ":")) {
        end = tokens.typeEnd(end + 2);
      }
      return !tokens.name(end - 1).matches("jsonb?|text|varchar");
    }
    int open = tokens.enclosing(string);
    String function = tokens.word(open - 1);
    return !function.equals("format")
        && !(function.equals("coalesce") && tokens.word(open + 1).startsWith("json"));
  }

  private @Nullable Replacement ofCatalog(int i) {
    if (tokens.get(i).kind() == Kind.STRING
        && tokens.string(i).matches("\\{[\\d,]*}")
        && mayBeArray(i)) {
      return new Replacement(
          i + 1, PgLiterals.quoted(tokens.string(i).replace('{', '[').replace('}', ']')));
    }
    if (tokens.at(i + 1, ".")
        && tokens.at(i + 3, "|", "|", "array")) { // PostgreSQL skips a NULL array.
      return new Replacement(i + 3, "coalesce(" + tokens.text(new Part(i, i + 3)) + ", [])");
    }
    if (tokens.at(i + 1, ".", "xmin")) {
      // Tools skip a refresh if this is unchanged, and there are no transaction numbers.
      return new Replacement(i + 3, "txid_current()");
    }
    boolean bare = !tokens.at(i + 1, "(") && !tokens.at(i - 1, "as");
    return bare && (tokens.at(i, "current_schema") || tokens.at(i, "current_catalog"))
        ? new Replacement(i + 1, tokens.word(i) + "()")
        : null;
  }
}
