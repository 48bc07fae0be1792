package io.mangonel.planner.stage;

import com.fasterxml.jackson.annotation.JsonIgnoreProperties;
import com.fasterxml.jackson.annotation.JsonSubTypes;
import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.SerializationFeature;
import com.fasterxml.jackson.databind.annotation.JsonDeserialize;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.util.StdConverter;
import io.mangonel.core.Bytes;
import io.mangonel.files.Conversion;
import io.mangonel.input.FilePin;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.function.BiFunction;
import java.util.stream.IntStream;
import java.util.zip.GZIPInputStream;
import org.jspecify.annotations.Nullable;

/**
 * Plans as bytes: JSON whose first field is the format version. Plans are stored with their job and
 * sent to executors, so bytes of every older version stay readable.
 *
 * <p>The source maps of the stages follow as a second JSON value, and the {@link Extras} as a
 * third. A version that does not know them stops reading after the first, so it still runs the
 * plan. Large plans are compressed with gzip.
 */
public final class StagePlanCodec {
  /**
   * The newest version; this code reads it and all before it. 2 has files as inputs, 3 cuts scans
   * by keys, 4 has the catalogue of a stage, 5 says whether a plan is small, 6 writes files, 7
   * gives an answer of several parts. 8 reads tables, copies of files or united files, or writes to
   * an object store. A plan has the oldest version from 6 on that can run it.
   */
  public static final int FORMAT = 8;

  /** A message of launches has room for a stage of this size behind a full batch. */
  public static final int STAGE_BYTES_MAX = 23 << 20;

  private static final int FORMAT_OF_PARTS = 7;

  private static final int FORMAT_OF_ONE_PART = 6;

  private static final int FORMAT_WITH_CATALOG = 4;

  private static final String FORMAT_FIELD = "format";

  private static final byte[] HEAD = head(FORMAT_OF_ONE_PART);

  private static final byte[] HEAD_OF_PARTS = head(FORMAT_OF_PARTS);
  private static final byte[] HEAD_OF_COPIES = head(FORMAT);

  private static final byte[] STAGES = "{\"stages\":[".getBytes(StandardCharsets.UTF_8);

  private static final ObjectMapper MAPPER =
      JsonMapper.builder(
              JsonFactory.builder()
                  .streamReadConstraints(
                      StreamReadConstraints.builder()
                          .maxStringLength(Integer.MAX_VALUE)
                          .maxNameLength(Integer.MAX_VALUE)
                          .build())
                  .build())
          .disable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
          .addMixIn(QueryPlan.class, Versioned.class)
          .addMixIn(StagePlan.class, Versioned.class)
          .addMixIn(StageInput.class, InputKinds.class)
          .addMixIn(FilePin.class, PinKinds.class)
          .addMixIn(StageOutput.class, OutputKinds.class)
          .addMixIn(StageOutput.Partitioning.class, PartitioningKinds.class)
          .build();

  private StagePlanCodec() {}

  /** Has Jackson inspect the classes of a stage, which would delay the first task by 0.1 s. */
  public static void prepareReading() {
    for (Class<?> type :
        List.of(
            StagePlan.class,
            StageInput.Scan.class,
            StageInput.Exchange.class,
            FilePin.Fixed.class,
            StageOutput.Shuffle.class,
            SourceMap.class,
            Extras.class)) {
      var _ = MAPPER.readerFor(type);
    }
  }

  private static byte[] head(int format) {
    return ("{\"" + FORMAT_FIELD + "\":" + format + ",").getBytes(StandardCharsets.UTF_8);
  }

  /** Returns whether only servers that know {@link #FORMAT} can run the plan. */
  public static boolean needsNewestFormat(QueryPlan plan) {
    return needsNewestFormat(plan.stages());
  }

  private static boolean needsNewestFormat(List<StagePlan> stages) {
    return stages.stream()
        .anyMatch(stage -> readsCopies(stage) || uploads(stage) || stage.unitesFiles());
  }

  /**
   * @param whole the plan, as it is stored
   * @param stages each stage, as executors get it
   */
  public record Encoded(Bytes whole, List<Bytes> stages) {}

  public static byte[] encode(QueryPlan plan) {
    return encodeAll(plan, Integer.MAX_VALUE).whole.toByteArray();
  }

  public static byte[] encode(StagePlan plan) {
    return encode(plan, json(StageLogs.without(plan)));
  }

  private static byte[] encode(StagePlan plan, byte[] json) {
    return write(out -> out.write(json), List.of(plan), List.of(), HEAD, STAGE_BYTES_MAX);
  }

  /**
   * Encodes a plan and its stages, which share the JSON of each stage.
   *
   * @param plainBytesMax a larger plan is compressed, even if older versions could run it
   */
  public static Encoded encodeAll(QueryPlan plan, int plainBytesMax) {
    List<byte[]> stages =
        plan.stages().stream().map(stage -> json(StageLogs.without(stage))).toList();
    byte[] frame = json(plan.withoutStages());
    if (!beginsWith(frame, STAGES)) {
      throw new IllegalStateException("a plan does not begin with its stages");
    }
    Json spliced =
        out -> {
          out.write(STAGES);
          for (int i = 0; i < stages.size(); i++) {
            if (i > 0) {
              out.write(',');
            }
            out.write(stages.get(i));
          }
          out.write(frame, STAGES.length, frame.length - STAGES.length);
        };
    byte[] head = plan.parts() > 1 ? HEAD_OF_PARTS : HEAD;
    return new Encoded(
        Bytes.of(write(spliced, plan.stages(), plan.notices(), head, plainBytesMax)),
        IntStream.range(0, stages.size())
            .mapToObj(i -> Bytes.of(encode(plan.stages().get(i), stages.get(i))))
            .toList());
  }

  private static byte[] json(Object value) {
    try {
      return MAPPER.writeValueAsBytes(value);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  @FunctionalInterface
  private interface Json {
    void writeTo(OutputStream out) throws IOException;
  }

  /**
   * @throws IllegalArgumentException when the bytes are of a newer format, or no plan at all
   */
  public static QueryPlan decodeQuery(byte[] bytes) {
    return read(
        bytes,
        QueryPlan.class,
        (plan, rest) ->
            plan.withStages(stage -> rest.addTo(stage, stage.id()))
                .withNotices(rest.extras.notices));
  }

  /**
   * @throws IllegalArgumentException when the bytes are of a newer format, or no plan at all
   */
  public static StagePlan decodeStage(byte[] bytes) {
    return read(bytes, StagePlan.class, (plan, rest) -> rest.addTo(plan, 0));
  }

  private static void addCatalog(JsonNode plan) {
    if (plan instanceof ObjectNode stage && stage.has("prelude")) {
      stage.putArray("catalog");
    }
  }

  /**
   * Writes a JSON object whose first field is the format.
   *
   * @param plainBytesMax up to this size a plan of an older format is not compressed, so that older
   *     versions read it
   */
  private static byte[] write(
      Json plan, List<StagePlan> stages, List<String> notices, byte[] head, int plainBytesMax) {
    boolean newest = needsNewestFormat(stages);
    try (var out = new PlanCompression(newest ? PlanCompression.BYTES_MIN : plainBytesMax)) {
      out.begin(newest ? HEAD_OF_COPIES : head);
      plan.writeTo(out);
      List<SourceMap> sources = stages.stream().map(StagePlan::source).toList();
      Extras extras = Extras.of(stages, notices);
      if (!extras.equals(Extras.NONE) || !sources.stream().allMatch(SourceMap.NONE::equals)) {
        MAPPER.writeValue(out, sources);
      }
      if (!extras.equals(Extras.NONE)) {
        MAPPER.writeValue(out, extras);
      }
      return out.finish();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static boolean uploads(StagePlan stage) {
    return (stage.output() instanceof StageOutput.Write write && write.target().inStore())
        || (stage.output() instanceof StageOutput.Publish publish && publish.target().inStore());
  }

  private static boolean readsCopies(StagePlan stage) {
    return stage.inputs().stream()
        .anyMatch(input ->
            input.pins().stream().anyMatch(FilePin::needsCopy)
                || !input.tables().isEmpty()
                || (input instanceof StageInput.Scan scan
                    && (scan.leading().isPresent() || scan.division() != null))
                || (input instanceof StageInput.Files files && !files.views().isEmpty()));
  }

  private static <T> T read(byte[] bytes, Class<T> type, BiFunction<T, Rest, T> completed) {
    var stored = new ByteArrayInputStream(bytes);
    try (InputStream json =
        PlanCompression.isCompressed(bytes)
            ? new BufferedInputStream(new GZIPInputStream(stored, PlanCompression.BUFFER_BYTES))
            : stored) {
      json.mark(HEAD.length + 1);
      byte[] start = json.readNBytes(HEAD.length + 1);
      json.reset();
      return isOfCurrentFormat(start) ? readFields(json, type, completed) : readOlder(json, type);
    } catch (IOException e) {
      throw new IllegalArgumentException("not a plan: " + e.getMessage(), e);
    }
  }

  /** Returns whether these are the bytes of a current plan that is not compressed. */
  public static boolean isPlain(Bytes plan) {
    return isOfCurrentFormat(plan.toByteArray());
  }

  private static boolean isOfCurrentFormat(byte[] bytes) {
    return beginsWith(bytes, HEAD)
        || beginsWith(bytes, HEAD_OF_PARTS)
        || beginsWith(bytes, HEAD_OF_COPIES);
  }

  private static boolean beginsWith(byte[] bytes, byte[] head) {
    return bytes.length > head.length && Arrays.equals(bytes, 0, head.length, head, 0, head.length);
  }

  /** Reads the plan without building a JSON tree, because small queries wait for this. */
  private static <T> T readFields(InputStream json, Class<T> type, BiFunction<T, Rest, T> completed)
      throws IOException {
    try (var parser = MAPPER.createParser(json)) {
      T plan = MAPPER.readValue(parser, type);
      if (parser.nextToken() == null) {
        return plan;
      }
      var sources = List.of(MAPPER.readValue(parser, SourceMap[].class));
      Extras extras =
          parser.nextToken() == null ? Extras.NONE : MAPPER.readValue(parser, Extras.class);
      return completed.apply(plan, new Rest(sources, extras));
    }
  }

  private static <T> T readOlder(InputStream json, Class<T> type) throws IOException {
    if (!(MAPPER.readTree(json) instanceof ObjectNode node)) {
      throw new IllegalArgumentException("not a plan: no JSON object");
    }
    JsonNode format = node.remove(FORMAT_FIELD);
    if (format == null || !format.isInt()) {
      throw new IllegalArgumentException("not a plan: no format version");
    }
    if (format.intValue() > FORMAT) {
      throw new IllegalArgumentException(
          "plan format " + format.intValue() + " is newer than " + FORMAT + ", the newest known");
    }
    if (format.intValue() < FORMAT_WITH_CATALOG) {
      node.path("stages").forEach(StagePlanCodec::addCatalog);
      addCatalog(node);
    }
    return MAPPER.treeToValue(node, type);
  }

  @JsonIgnoreProperties({FORMAT_FIELD, "source", "notices"})
  private interface Versioned {}

  /** What a plan can do without. A reader ignores the fields that it does not know. */
  @JsonIgnoreProperties(ignoreUnknown = true)
  private record Extras(
      List<StageLogs> logs,
      List<String> notices,
      List<StageGroups> groups,
      List<StageFilters> filters) {
    static final Extras NONE = new Extras(List.of(), List.of(), List.of(), List.of());

    Extras {
      // Older versions write neither.
      groups = Objects.requireNonNullElse(groups, List.of());
      filters = Objects.requireNonNullElse(filters, List.of());
    }

    static Extras of(List<StagePlan> stages, List<String> notices) {
      List<StageLogs> logs = stages.stream().map(StageLogs::of).toList();
      List<StageGroups> groups = stages.stream().map(StageGroups::of).toList();
      List<StageFilters> filters = stages.stream().map(StageFilters::of).toList();
      return new Extras(
          logs.stream().allMatch(stage -> stage.logs().isEmpty()) ? List.of() : logs,
          notices,
          groups.stream().allMatch(StageGroups.NONE::equals) ? List.of() : groups,
          filters.stream().allMatch(StageFilters.NONE::equals) ? List.of() : filters);
    }
  }

  /** The values that follow the plan. */
  private record Rest(List<SourceMap> sources, Extras extras) {
    StagePlan addTo(StagePlan stage, int index) {
      StagePlan mapped = stage.withSource(sources.get(index));
      StagePlan logged = extras.logs.isEmpty() ? mapped : extras.logs.get(index).addTo(mapped);
      StagePlan grouped = extras.groups.isEmpty() ? logged : extras.groups.get(index).addTo(logged);
      return extras.filters.isEmpty() ? grouped : extras.filters.get(index).addTo(grouped);
    }
  }

  @JsonDeserialize(converter = PinReader.class)
  private interface PinKinds {}

  /** The oldest kind of pin is stored without the name of a kind, so the fields tell it. */
  private record PinFields(
      String path,
      long bytes,
      long modifiedMs,
      @Nullable String etag,
      @Nullable Long inode,
      @Nullable Long commit,
      long checksum,
      @Nullable PinFields original,
      Conversion conversion) {}

  private static final class PinReader extends StdConverter<PinFields, FilePin> {
    @Override
    public FilePin convert(PinFields pin) {
      if (pin.original != null) {
        return new FilePin.Converted(convert(pin.original), pin.conversion);
      }
      if (pin.commit != null) {
        return new FilePin.Committed(pin.path, pin.bytes, pin.commit);
      }
      if (pin.etag != null) {
        return new FilePin.Remote(pin.path, pin.bytes, pin.etag, pin.modifiedMs);
      }
      return pin.inode == null
          ? new FilePin.Fixed(pin.path, pin.bytes, pin.modifiedMs)
          : new FilePin.Growing(pin.path, pin.bytes, pin.modifiedMs, pin.inode, pin.checksum);
    }
  }

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
  @JsonSubTypes({
    @JsonSubTypes.Type(value = StageInput.Scan.class, name = "scan"),
    @JsonSubTypes.Type(value = StageInput.Exchange.class, name = "exchange"),
    @JsonSubTypes.Type(value = StageInput.Files.class, name = "files")
  })
  private interface InputKinds {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
  @JsonSubTypes({
    @JsonSubTypes.Type(value = StageOutput.Shuffle.class, name = "shuffle"),
    @JsonSubTypes.Type(value = StageOutput.Result.class, name = "result"),
    @JsonSubTypes.Type(value = StageOutput.Write.class, name = "write"),
    @JsonSubTypes.Type(value = StageOutput.Publish.class, name = "publish")
  })
  private interface OutputKinds {}

  @JsonTypeInfo(use = JsonTypeInfo.Id.NAME, property = "is")
  @JsonSubTypes({
    @JsonSubTypes.Type(value = StageOutput.Partitioning.None.class, name = "none"),
    @JsonSubTypes.Type(value = StageOutput.Partitioning.ByExpression.class, name = "expression")
  })
  private interface PartitioningKinds {}
}
