package io.mangonel.planner.iceberg;

import io.mangonel.core.Texts;
import io.mangonel.objectstore.StoredObject;
import io.mangonel.planner.database.LruCache;
import io.mangonel.planner.table.TableException;
import io.mangonel.planner.table.TableStorage;
import io.mangonel.planner.table.TableValues;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.zip.GZIPInputStream;
import org.apache.iceberg.Schema;
import org.apache.iceberg.TableMetadata;
import org.apache.iceberg.TableMetadataParser;
import org.apache.iceberg.util.JsonUtil;

/** Opens Iceberg tables without a catalogue. It is thread-safe. */
public final class IcebergPaths {
  private static final Pattern METADATA =
      Pattern.compile(".*/(v?)(\\d{1,18})(-[^/]*|\\.gz)?\\.metadata\\.json(\\.gz)?");
  private static final List<String> ENDINGS =
      List.of(".metadata.json", ".gz.metadata.json", ".metadata.json.gz");
  private static final int TABLES_MAX = 256;
  private static final long SNAPSHOTS_MAX = 20_000;

  /** So many fields of schemas take about as much of the heap as a snapshot. */
  private static final int FIELDS_PER_SNAPSHOT = 8;

  private record Parsed(StoredObject file, TableMetadata metadata) {
    long weight() {
      long fields = metadata.schemas().stream().mapToLong(Schema::highestFieldId).sum();
      return metadata.snapshots().size() + fields / FIELDS_PER_SNAPSHOT;
    }
  }

  /** One version for each table's directory, because each keeps its list of manifests. */
  private final LruCache<String, Parsed> parsed =
      new LruCache<>(TABLES_MAX, SNAPSHOTS_MAX, Parsed::weight);

  /** Returns whether a path names a file of metadata, and not the directory of a table. */
  public static boolean isMetadata(String path) {
    return path.endsWith(".json") || path.endsWith(".json.gz");
  }

  /**
   * @param version of the metadata: empty for the current one, and {@code ?} for the highest
   * @param moved whether files are looked for in the table's directory, wherever they were written
   */
  public IcebergTable open(String path, TableStorage storage, String version, boolean moved)
      throws IOException {
    if (isMetadata(path) && !version.isEmpty() && !version.equals("?")) {
      throw new TableException(
          "a file of metadata is one version: give the table's directory with the option version");
    }
    StoredObject file =
        (isMetadata(path) ? storage.find(path) : find(storage, version))
            .orElseThrow(() ->
                new TableException(
                    "there is no Iceberg table"
                        + (version.isEmpty() ? "" : " of version " + version)
                        + " at '"
                        + path
                        + "'"));
    TableMetadata metadata =
        parsed
            .get(storage.root())
            .filter(known -> known.file.equals(file))
            .map(Parsed::metadata)
            .orElse(null);
    if (metadata == null) {
      InputStream bytes = new ByteArrayInputStream(storage.read(file.url()));
      try (InputStream json =
          file.url().matches(".*\\.gz(\\.metadata\\.json)?") ? new GZIPInputStream(bytes) : bytes) {
        metadata = TableMetadataParser.fromJson(file.url(), JsonUtil.mapper().readTree(json));
      } catch (IllegalArgumentException invalid) {
        throw new TableException(
            file.url()
                + " is not valid metadata of Iceberg's formats 1 to 3: "
                + invalid.getMessage());
      }
      parsed.put(storage.root(), new Parsed(file, metadata));
    }
    return new IcebergTable(
        "'" + Texts.withoutLastSlashes(path) + "'",
        metadata,
        new IcebergIo(storage, moved ? Texts.withoutLastSlashes(metadata.location()) + "/" : ""),
        null);
  }

  private static Optional<StoredObject> find(TableStorage storage, String version)
      throws IOException {
    if (!version.isEmpty()) {
      return version.equals("?") ? highest(storage, true) : named(storage, version);
    }
    String hintFile = storage.root() + "metadata/version-hint.text";
    if (storage.find(hintFile).isEmpty()) {
      return highest(storage, false);
    }
    String hint = new String(storage.read(hintFile), StandardCharsets.UTF_8).strip();
    Optional<StoredObject> found = named(storage, hint);
    if (found.isEmpty()) {
      return highest(storage, false);
    }
    // The hint is written after the commit, so it may be behind.
    if (TableValues.parse("BIGINT", hint) instanceof Long number
        && withEnding(storage, "v" + (number + 1)).isPresent()) {
      return highest(storage, false);
    }
    return found;
  }

  private static Optional<StoredObject> named(TableStorage storage, String version)
      throws IOException {
    if (isMetadata(version)) {
      return storage.find(storage.root() + "metadata/" + version);
    }
    Optional<StoredObject> found = withEnding(storage, "v" + version);
    return found.isPresent() ? found : withEnding(storage, version);
  }

  private static Optional<StoredObject> withEnding(TableStorage storage, String name)
      throws IOException {
    for (String ending : ENDINGS) {
      Optional<StoredObject> found = storage.find(storage.root() + "metadata/" + name + ending);
      if (found.isPresent()) {
        return found;
      }
    }
    return Optional.empty();
  }

  /** A file named v7 is committed by existing. Of any other, only its catalogue knows that. */
  private static Optional<StoredObject> highest(TableStorage storage, boolean mayGuess)
      throws IOException {
    Optional<StoredObject> found =
        storage.list(storage.root() + "metadata/", "").stream()
            .filter(file -> METADATA.matcher(file.url()).matches())
            .max(
                Comparator.<StoredObject>comparingLong(
                        file -> Long.parseLong(METADATA.matcher(file.url()).replaceFirst("$2")))
                    .thenComparingLong(StoredObject::modifiedMs));
    if (found.isPresent()
        && !mayGuess
        && METADATA.matcher(found.get().url()).replaceFirst("$1").isEmpty()) {
      throw new TableException(
          "only its catalogue knows which version of this table is committed: ATTACH the catalogue,"
              + " name a file of metadata, or add version = '?' to read the highest, which is "
              + found.get().url());
    }
    return found;
  }
}
