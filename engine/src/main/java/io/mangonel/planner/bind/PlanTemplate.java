package io.mangonel.planner.bind;

import io.mangonel.planner.text.LookUp;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The plan of a {@link LookUp} with holes for its keys. It comes from DuckDB's plan for parameters,
 * which draws no conclusion from a value and so holds for all keys of the columns' types.
 *
 * @param end the JSON behind the last hole
 */
record PlanTemplate(List<Hole> holes, String end) {
  private static final String TEXT = "VARCHAR";

  private static final Map<String, Long> INTEGER_MAXIMA =
      Map.of(
          "TINYINT", 0x7FL,
          "SMALLINT", 0x7FFFL,
          "INTEGER", 0x7FFF_FFFFL,
          "BIGINT", Long.MAX_VALUE,
          "UTINYINT", 0xFFL,
          "USMALLINT", 0xFFFFL,
          "UINTEGER", 0xFFFF_FFFFL,
          "UBIGINT", Long.MAX_VALUE);

  /**
   * A scan's filter that compares a column with a parameter of its type, which has no collation or
   * alias. No user's text can match, because JSON escapes its quotes.
   */
  private static final Pattern OF_PARAMETER =
      Pattern.compile(
          """
          \\{"filter_type":"EXPRESSION_FILTER","expr":\\{"expression_class":"BOUND_FUNCTION",\
          "type":"COMPARE_EQUAL",[^{]*\\{"id":"BOOLEAN","type_info":null},\
          "children":\\[\\{"expression_class":"BOUND_REF",[^{]*\
          \\{"id":"(?<type>\\w+)","type_info":null},"index":0},\
          \\{"expression_class":"BOUND_PARAMETER",[^{]*"identifier":"(?<number>\\d{1,9})",[^}]*},\
          "parameter_data":\\{"value":\\{"type":\\{"id":"\\k<type>","type_info":null},[^]]*],\
          "arguments":[^]]*],"qname":\\{"path":\\["="]},[^}]*},"column_indexes":\\[]}\
          """);

  /**
   * @param before the JSON between the previous hole and this one's value
   * @param key its place among the keys
   */
  record Hole(String before, int key, String type) {}

  /**
   * Returns empty unless each key has a hole, and the template gives DuckDB's very plan for these
   * keys.
   *
   * @param generic the plan of the look-up's shape
   * @param specific the plan of its text
   */
  static Optional<PlanTemplate> of(String generic, String specific, List<LookUp.Key> keys) {
    List<Hole> holes = new ArrayList<>();
    Matcher filter = OF_PARAMETER.matcher(generic);
    int from = 0;
    while (filter.find()) {
      String type = filter.group("type");
      String before = generic.substring(from, filter.start()) + ofConstant(type);
      holes.add(new Hole(before, Integer.parseInt(filter.group("number")) - 1, type));
      from = filter.end();
    }
    if (holes.stream().map(Hole::key).distinct().count() != keys.size()) {
      return Optional.empty();
    }
    return Optional.of(new PlanTemplate(holes, generic.substring(from)))
        .filter(template -> template.filled(keys).equals(Optional.of(specific)));
  }

  /** Returns the filter that compares a column with a constant, up to its value. */
  private static String ofConstant(String type) {
    return """
    {"filter_type":"LEGACY_CONSTANT_COMPARISON","comparison_type":"COMPARE_EQUAL",\
    "constant":{"type":{"id":"%s","type_info":null},"is_null":false,"value":\
    """
        .formatted(type);
  }

  /** Returns the plan, or empty if a key is no value of its column's type. */
  Optional<String> filled(List<LookUp.Key> keys) {
    var json = new StringBuilder();
    for (Hole hole : holes) {
      json.append(hole.before);
      switch (keys.get(hole.key)) {
        case LookUp.Key.Whole(long value)
            when value <= INTEGER_MAXIMA.getOrDefault(hole.type, -1L) ->
            json.append(value);
        case LookUp.Key.Text(String value) when hole.type.equals(TEXT) ->
            json.append('"').append(value).append('"');
        case LookUp.Key.Whole _, LookUp.Key.Text _ -> {
          return Optional.empty();
        }
      }
      json.append("}}");
    }
    return Optional.of(json.append(end).toString());
  }
}
