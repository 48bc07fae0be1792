package io.mangonel.planner.iceberg;

import com.fasterxml.jackson.databind.JsonNode;
import io.mangonel.objectstore.ObjectUrl;
import io.mangonel.objectstore.ScopedKeys;
import io.mangonel.planner.stage.TableField;
import io.mangonel.planner.stage.TableRead;
import io.mangonel.planner.table.TableException;
import io.mangonel.planner.table.TableStorage;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.mapping.NameMapping;

/**
 * A catalogue's answer for one table: its metadata, and the credentials that it vends for the
 * files.
 */
public final class LoadedTable {
  private static final String KEY_ID = "s3.access-key-id";

  private final Attachment attachment;
  private final List<String> name;
  private final JsonNode answer;
  private final Map<String, String> config;

  /** The properties of each credential, by the prefix that it is for. */
  private final NavigableMap<String, Map<String, String>> credentials = new TreeMap<>();

  private final List<ScopedKeys> keys;

  LoadedTable(
      Attachment attachment, List<String> name, Map<String, String> ofCatalog, JsonNode answer) {
    this.attachment = attachment;
    this.name = name;
    this.answer = answer;
    this.config = new HashMap<>(ofCatalog);
    config.putAll(properties(answer.path("config")));
    credentials.put("", config);
    for (JsonNode credential : answer.path("storage-credentials")) {
      Map<String, String> merged = new HashMap<>(config);
      merged.remove("s3.session-token");
      merged.putAll(properties(credential.path("config")));
      credentials.put(inS3(credential.path("prefix").asText()), merged);
    }
    credentials.values().removeIf(each -> !attachment.vended() || !each.containsKey(KEY_ID));
    // A wide prefix is narrowed to the table, so that the statement's other files keep their
    // credentials.
    JsonNode paths = answer.at("/metadata/properties");
    this.keys =
        keysFor(
            Stream.concat(
                    Stream.of(
                        location(),
                        paths.path("write.data.path").asText(),
                        paths.path("write.metadata.path").asText()),
                    credentials.keySet().stream().filter(prefix -> !location().startsWith(prefix)))
                .map(LoadedTable::inS3)
                .filter(ObjectUrl::isUrl)
                .distinct()
                .toList());
  }

  static Map<String, String> properties(JsonNode object) {
    return object
        .propertyStream()
        .collect(Collectors.toMap(Map.Entry::getKey, entry -> entry.getValue().asText()));
  }

  private static String inS3(String location) {
    return location.replaceFirst("^s3[an]:", "s3:");
  }

  private String title() {
    return attachment.name() + "." + String.join(".", name);
  }

  public String location() {
    return inS3(answer.at("/metadata/location").asText());
  }

  /** Returns the vended credentials, or none if the catalogue leaves them to its clients. */
  public List<ScopedKeys> keys() {
    return keys;
  }

  /**
   * Every scope gets a vended credential, if there is any, so that the cluster's own are never
   * tried.
   */
  List<ScopedKeys> keysFor(List<String> scopes) {
    return credentials.isEmpty()
        ? List.of()
        : scopes.stream()
            .map(scope -> {
              Map<String, String> best =
                  credentials.reversed().entrySet().stream()
                      .filter(each -> (scope + "/").startsWith(each.getKey()))
                      .findFirst()
                      .orElse(credentials.firstEntry())
                      .getValue();
              String style = best.get("s3.path-style-access");
              return new ScopedKeys(
                  scope,
                  best.getOrDefault(KEY_ID, ""),
                  best.getOrDefault("s3.secret-access-key", ""),
                  best.get("s3.session-token"),
                  best.get("s3.endpoint"),
                  best.containsKey("client.region")
                      ? best.get("client.region")
                      : best.get("s3.region"),
                  style == null ? null : Boolean.valueOf(style));
            })
            .toList();
  }

  /** Refuses a file for which the cluster's own credentials would be used. */
  public void requireVended(String path) {
    if (keys.stream()
        .noneMatch(each -> ObjectUrl.isUrl(path) && ObjectUrl.covers(each.scope(), path))) {
      throw new TableException(
          "the catalogue gives no credentials for " + path + ", a file of " + title());
    }
  }

  /** Returns whether the catalogue was asked for credentials for objects, and gave none. */
  public boolean lacksKeys() {
    return attachment.vended() && keys.isEmpty() && ObjectUrl.isUrl(location());
  }

  private TableMetadata metadata() {
    return TableMetadataParser.fromJson(
        answer.path("metadata-location").textValue(), answer.path("metadata"));
  }

  public List<TableField> fields() {
    return metadata().schema().columns().stream()
        .map(new IcebergFields(title(), NameMapping.empty())::field)
        .toList();
  }

  public IcebergTable open(TableStorage storage) {
    if (answer
        .path("read-restrictions")
        .valueStream()
        .anyMatch(part -> !part.isNull() && !(part.isContainerNode() && part.isEmpty()))) {
      throw TableException.unsupported(title(), "read restrictions");
    }
    if (config.getOrDefault("scan-planning-mode", "").equalsIgnoreCase("server")) {
      throw TableException.unsupported(title(), "scan planning by the server");
    }
    if (lacksKeys()
        && (Boolean.parseBoolean(config.get("s3.remote-signing-enabled"))
            || config.containsKey("gcs.oauth2.token")
            || !answer.path("storage-credentials").isEmpty())) {
      throw new TableException(
          "the catalogue offers "
              + title()
              + " by remote signing or with credentials that are not for S3, which Mangonel cannot"
              + " use: ATTACH it with ACCESS_DELEGATION_MODE none to read with your own");
    }
    return new IcebergTable(
        title(),
        metadata(),
        new IcebergIo(storage, ""),
        keys.isEmpty()
            ? null
            : new TableRead.Vending(
                attachment.sql(), name, keys.stream().map(ScopedKeys::scope).toList()));
  }
}
