package io.mangonel.planner.postgres;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;

import io.mangonel.planner.postgres.PgTokens.Part;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The two resources from which the catalogue is made. They are read when a statement first names a
 * part of it.
 */
final class PgFacts {
  /** By name; those of information_schema have a prefix. */
  static final Map<String, SystemRelation> RELATIONS = relations();

  /** By name; those of macros end with a parenthesis. */
  static final Map<String, Recipe> RECIPES = recipes();

  /** The types that DuckDB does not tell from others, by the name of the columns that have them. */
  static final Map<String, PgType> SPECIAL_TYPES = specialTypes();

  /** A relation of PostgreSQL, with the rows that every database has, as lines of text. */
  record SystemRelation(String oid, boolean view, List<Attribute> columns, List<String> rows) {}

  /**
   * @param declared its type, or the domain over that type
   */
  record Attribute(String name, int type, int declared, boolean required) {
    String sqlType() {
      return switch (type) {
        case 24, 28, 2206 -> "UINTEGER"; // regproc, xid, regtype
        case 1034, 2211, 2277 -> "VARCHAR[]"; // aclitem[], regtype[], anyarray
        default -> PgType.ofOid(type).orElse(PgType.TEXT).sql();
      };
    }

    /** Returns the value for rows that give none. */
    String blank() {
      return !required ? "NULL" : sqlType().equals("VARCHAR") ? "''" : "0";
    }
  }

  /**
   * An entry of catalog.sql.
   *
   * @param body the text behind its name
   * @param mentions the names in the body, in the form of the keys
   */
  record Recipe(String body, Set<String> mentions) {}

  private PgFacts() {}

  static boolean knows(String key) {
    return RELATIONS.containsKey(key) || RECIPES.containsKey(key);
  }

  private static Map<String, SystemRelation> relations() {
    var relations = new LinkedHashMap<String, SystemRelation>();
    for (String line : resource("facts.tsv").lines().skip(1).toList()) {
      if (line.startsWith("@")) {
        String[] cells = line.split("\t", -1);
        List<Attribute> columns =
            Arrays.stream(cells)
                .skip(5)
                .map(cell -> cell.split(":", -1))
                .map(parts ->
                    new Attribute(
                        parts[0],
                        Integer.parseInt(parts[1]),
                        Integer.parseInt(parts[2]),
                        parts.length > 3))
                .toList();
        relations.put(
            (cells[2].equals("pg_catalog") ? "" : PgDialect.INFORMATION + ".") + cells[3],
            new SystemRelation(cells[1], cells[4].equals("v"), columns, new ArrayList<>()));
      } else {
        relations.lastEntry().getValue().rows.add(line);
      }
    }
    return relations;
  }

  private static Map<String, Recipe> recipes() {
    var recipes = new HashMap<String, Recipe>();
    var nobody = new PgDialect.Surroundings("", 0, _ -> Optional.empty(), List::of);
    for (String entry : resource("catalog.sql").split(";\n", -1)) {
      var tokens = new PgTokens(entry);
      boolean macro = tokens.at(0, "macro");
      int body = macro ? tokens.find(new Part(0, tokens.size()), "(") : tokens.at(2, ".") ? 4 : 2;
      Set<String> mentions =
          IntStream.range(body, tokens.size())
              .filter(i -> !tokens.at(i - 1, "."))
              .mapToObj(i ->
                  tokens.at(i - 2, "getvariable")
                      ? tokens.string(i)
                      : tokens.word(i) + (tokens.at(i + 1, "(") ? "(" : ""))
              .collect(Collectors.toSet());
      String sql =
          PgDialect.translate(
                  new PgTokens(tokens.text(new Part(body, tokens.size()))), nobody, false)
              .edits()
              .edited();
      for (Part name : tokens.items(new Part(1, Math.min(body, tokens.size())))) {
        recipes.put(tokens.text(name) + (macro ? "(" : ""), new Recipe(sql, mentions));
      }
    }
    return recipes;
  }

  private static Map<String, PgType> specialTypes() {
    var types = new HashMap<String, PgType>();
    var special = EnumSet.of(PgType.Scalar.CHAR, PgType.Scalar.INT2VECTOR, PgType.Scalar.OIDVECTOR);
    RELATIONS.values().stream()
        .filter(relation -> !relation.view)
        .flatMap(relation -> relation.columns.stream())
        .forEach(column ->
            PgType.ofOid(column.type)
                .filter(type -> special.contains(type.scalar()))
                .ifPresent(type -> types.put(column.name, type)));
    return types;
  }

  private static String resource(String name) {
    try (InputStream in = requireNonNull(PgFacts.class.getResourceAsStream("/postgres/" + name))) {
      return new String(in.readAllBytes(), UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
