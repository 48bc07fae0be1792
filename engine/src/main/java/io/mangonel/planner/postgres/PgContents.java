package io.mangonel.planner.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;

import com.google.common.hash.Hashing;
import io.mangonel.planner.iceberg.AttachedNames;
import io.mangonel.planner.iceberg.AttachedTable;
import io.mangonel.planner.ir.DataType;
import io.mangonel.planner.ir.TypeText;
import io.mangonel.planner.names.Definition;
import io.mangonel.planner.postgres.PgDatabase.Source;
import io.mangonel.planner.text.DefinitionKind;
import io.mangonel.planner.text.StatementHead;
import io.mangonel.planner.text.Token.Kind;
import io.mangonel.rights.Privilege;
import io.mangonel.rights.Privileges;
import io.mangonel.rights.Securable;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What one user sees at one moment, as the tables from which the catalogue is computed. */
final class PgContents {
  static final Set<String> SOURCES =
      PgTokens.words(
          "own_roles own_schemas own_relations own_columns own_enums own_macros own_user own_settings");

  private static final int USER_OID = 10;
  private static final String MAIN_OID = "2200";
  private static final String TEMPORARY_OID = "16382";
  private static final int FIRST_OID = 16_384;

  /** A relation needs further numbers for its row type and that type's array. */
  private static final int OIDS_EACH = 4;

  private static final long STARTED_S = ManagementFactory.getRuntimeMXBean().getStartTime() / 1_000;

  private final PgCatalog.Asker asker;
  private final PgTokens question;
  private final ViewColumns cache;
  private final boolean readsFiles;
  private final Privileges user;
  private final Map<Definition, List<PgColumn>> tables = new LinkedHashMap<>();
  private final Map<Securable, String> owners = new HashMap<>();
  private final Set<String> words = new HashSet<>();

  /** The question's constants, and the names within those such as 'sales.orders' or '{a,b}'. */
  private final Set<String> constants = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);

  private final Map<Definition, String> oids = new LinkedHashMap<>();
  private final Map<String, String> schemas = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);

  PgContents(
      PgCatalog.Asker asker,
      PgTokens question,
      ViewColumns cache,
      AttachedNames attached,
      boolean readsFiles) {
    this.readsFiles = readsFiles;
    this.asker = asker;
    this.question = question;
    this.cache = cache;
    this.user = asker.access().privileges();
    asker.access().rights().grants().stream()
        .filter(grant -> grant.privilege() == Privilege.OWNER)
        .forEach(grant -> owners.put(grant.on(), grant.to().name()));
    IntStream.range(0, question.size())
        .forEach(i -> words.add(question.get(i).value().replace("\\", "")));
    for (int i = 0; i < question.size(); i++) {
      if (question.get(i).kind() == Kind.STRING || question.get(i).kind() == Kind.NUMBER) {
        String constant = question.get(i).value().replace("\\", "");
        constants.add(constant);
        constants.addAll(List.of(constant.split("[.,\"{}()^$]+", -1)));
      }
    }
    var taken = new HashSet<Integer>();
    var all = new ArrayList<>(asker.definitions());
    all.removeIf(Definition::isAttached);
    // A connection sees one database, so an attached namespace is a schema with a dot in its name.
    attached
        .namespaces()
        .forEach((catalog, namespaces) ->
            namespaces.stream()
                .map(namespace -> catalog + "." + namespace)
                .forEach(
                    name -> all.add(new Definition(DefinitionKind.SCHEMA, name, name, "", false))));
    for (AttachedTable table : attached.tables()) {
      all.add(table.asView());
      tables.put(
          all.getLast(),
          table.columns().stream()
              .map(column -> new PgColumn(column.name(), PgType.of(column.type())))
              .toList());
    }
    for (Definition each : all) {
      // A number follows from the name, so that all schedulers agree on it.
      String key =
          each.kind() + "\0" + each.temporary() + "\0" + each.schema() + "\0" + each.name();
      int slot = Hashing.murmur3_32_fixed().hashString(key, UTF_8).asInt() >>> 4;
      while (!taken.add(slot)) {
        slot++;
      }
      oids.put(each, String.valueOf(FIRST_OID + slot * OIDS_EACH));
    }
    of(DefinitionKind.SCHEMA).forEach(schema -> schemas.put(schema.name(), oid(schema)));
  }

  Source source(String name) {
    return switch (name) {
      case "own_schemas" -> small("oid name rank owner", schemaRows());
      case "own_roles" ->
          small(
              "role_ role_name_",
              Stream.concat(
                      Stream.of(asker.surroundings().user(), nobody()),
                      oids.keySet().stream().map(this::owner))
                  .distinct()
                  .map(role -> row(roleOid(role), role)));
      case "own_relations" -> relations();
      case "own_columns" -> columns();
      case "own_enums" ->
          small("oid namespace name place label", of(DefinitionKind.TYPE).flatMap(this::labels));
      case "own_macros" ->
          small(
              "oid namespace name gives_rows parameters definition owner",
              Stream.concat(of(DefinitionKind.MACRO), of(DefinitionKind.TABLE_MACRO))
                  .map(this::macro));
      case "own_user" ->
          small(
              "user_ admin_ started_",
              Stream.of(row(asker.surroundings().user(), user.isAdmin(), STARTED_S)));
      case "own_settings" ->
          small(
              "setting_ value_ context_",
              asker.settings().entrySet().stream()
                  .map(each ->
                      row(
                          each.getKey(),
                          each.getValue(),
                          PgDefaults.FIXED.containsKey(each.getKey()) ? "internal" : "user")));
      default -> throw new IllegalArgumentException(name);
    };
  }

  private Stream<List<@Nullable String>> schemaRows() {
    var rows = new ArrayList<List<@Nullable String>>();
    rows.add(row(MAIN_OID, asksForPublic() ? "public" : Definition.MAIN, 3, roleOid(nobody())));
    of(DefinitionKind.SCHEMA)
        .forEach(each ->
            rows.add(
                row(
                    oid(each),
                    each.name(),
                    each.name().equalsIgnoreCase(asker.schema()) ? "2" : null,
                    roleOid(owner(each)))));
    if (asker.definitions().stream().anyMatch(Definition::temporary)) {
      rows.add(row(TEMPORARY_OID, "pg_temp_1", 0, USER_OID));
    }
    return rows.stream();
  }

  /**
   * A question for the schema public finds main under that name. A list of standard schemas is no
   * such question.
   */
  private boolean asksForPublic() {
    return !schemas.containsKey("public")
        && !words.contains(Definition.MAIN)
        && IntStream.range(0, question.size())
            .anyMatch(i ->
                question.get(i).kind() == Kind.STRING
                    && question
                        .string(i)
                        .matches("public|\\^\\(public\\)\\$|\\{(?=.*}\\z)(.*,)?\"?public\"?(,.*)?}")
                    && IntStream.of(i - 2, i + 2)
                        .mapToObj(question::get)
                        .noneMatch(other ->
                            other.kind() == Kind.STRING && other.value().equals("pg_catalog")));
  }

  private Source relations() {
    Map<Definition, List<PgColumn>> counted = words.contains("relnatts") ? viewColumns() : Map.of();
    return new Source(
        "oid namespace name kind persistence width definition owner",
        List.of(oids, counted, asker.access().asker(), asker.access().rights().grants()),
        () ->
            of(DefinitionKind.VIEW)
                .map(view ->
                    row(
                        oid(view),
                        namespace(view),
                        view.name(),
                        tables.containsKey(view) ? "r" : "v",
                        view.temporary() ? "t" : "p",
                        Optional.ofNullable(counted.get(view)).map(List::size).orElse(null),
                        showsText(view) && !tables.containsKey(view) ? cache.body(view) : "",
                        roleOid(owner(view)))));
  }

  private Map<Definition, List<PgColumn>> viewColumns() {
    var columns =
        readsFiles
            ? cache.of(
                asker, view -> constants.contains(view.name()) || constants.contains(oid(view)))
            : cache.remembered(asker);
    columns.putAll(tables);
    return columns;
  }

  private Source columns() {
    Map<Definition, List<PgColumn>> views = viewColumns();
    return new Source(
        "relation place name type modifier required",
        List.of(oids, views),
        () ->
            Stream.concat(
                PgFacts.RELATIONS.values().stream()
                    .flatMap(relation ->
                        numbered(
                            relation.columns(),
                            (place, column) ->
                                row(
                                    relation.oid(),
                                    place,
                                    column.name(),
                                    column.declared(),
                                    -1,
                                    column.required()))),
                views.entrySet().stream()
                    .flatMap(view ->
                        numbered(
                            view.getValue(),
                            (place, column) ->
                                row(
                                    oid(view.getKey()),
                                    place,
                                    column.name(),
                                    column.type().oid(),
                                    column.type().modifier(),
                                    false)))));
  }

  private Stream<List<@Nullable String>> labels(Definition type) {
    return StatementHead.of(type.createSql()) instanceof StatementHead.CreateType head
            && TypeText.parse(type.createSql().substring(head.bodyStart()))
                instanceof DataType.EnumOf(List<String> labels)
        ? numbered(
            labels, (place, label) -> row(oid(type), namespace(type), type.name(), place, label))
        : Stream.empty();
  }

  private List<@Nullable String> macro(Definition macro) {
    var tokens = new PgTokens(macro.createSql());
    String parameters =
        tokens.items(tokens.inside(tokens.find(new PgTokens.Part(0, tokens.size()), "("))).stream()
            .map(parameter -> tokens.name(parameter.from()))
            .collect(joining(","));
    return row(
        oid(macro),
        namespace(macro),
        macro.name(),
        macro.kind() == DefinitionKind.TABLE_MACRO,
        parameters,
        showsText(macro) ? macro.createSql() : "",
        roleOid(owner(macro)));
  }

  /** The text of a definition may tell what it hides, so only its owner sees it. */
  private boolean showsText(Definition definition) {
    return user.isAdmin() || definition.temporary() || user.owns(securable(definition));
  }

  private String owner(Definition definition) {
    return definition.temporary()
        ? asker.surroundings().user()
        : owners.getOrDefault(securable(definition), nobody());
  }

  /** Returns the owner that is shown for what belongs to all admins. */
  private String nobody() {
    return user.isAdmin() ? asker.surroundings().user() : "admins";
  }

  private int roleOid(String role) {
    return role.equals(asker.surroundings().user())
        ? USER_OID
        : FIRST_OID + (role.hashCode() & 0x3FFF_FFFF);
  }

  static Securable securable(Definition definition) {
    return Securable.defined(definition.kind(), definition.schema(), definition.name());
  }

  private Stream<Definition> of(DefinitionKind kind) {
    return oids.keySet().stream().filter(each -> each.kind() == kind);
  }

  private String oid(Definition definition) {
    return requireNonNull(oids.get(definition));
  }

  private String namespace(Definition definition) {
    return definition.temporary()
        ? TEMPORARY_OID
        : schemas.getOrDefault(definition.schema(), MAIN_OID);
  }

  private static <T> Stream<List<@Nullable String>> numbered(
      List<T> items, BiFunction<Integer, T, List<@Nullable String>> row) {
    return IntStream.range(0, items.size()).mapToObj(i -> row.apply(i + 1, items.get(i)));
  }

  private static Source small(String columns, Stream<List<@Nullable String>> rows) {
    List<List<@Nullable String>> all = rows.toList();
    return new Source(columns, all, all::stream);
  }

  private static List<@Nullable String> row(@Nullable Object... values) {
    var row = new ArrayList<@Nullable String>(values.length);
    for (Object value : values) {
      row.add(value == null ? null : value.toString());
    }
    return row;
  }
}
