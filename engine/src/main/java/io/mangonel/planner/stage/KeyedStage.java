package io.mangonel.planner.stage;

import io.mangonel.core.Bytes;
import io.mangonel.core.RecordReader;
import io.mangonel.core.RecordWriter;
import io.mangonel.objectstore.ScopedKeys;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * An encoded stage on its way to an executor, with credentials that are never stored.
 *
 * @param refusal why there are no credentials and the task must fail; empty if it may run
 */
public record KeyedStage(Bytes stage, List<ScopedKeys> keys, String refusal) {
  private static final int VERSION = 1;

  /** A stage without credentials travels as it is, which all versions read. */
  public Bytes encode() {
    if (keys.isEmpty() && refusal.isEmpty()) {
      return stage;
    }
    return new RecordWriter()
        .flag(false)
        .number(VERSION)
        .bytes(stage)
        .list(keys, KeyedStage::write)
        .text(refusal)
        .toBytes();
  }

  public static KeyedStage decode(Bytes bytes) {
    var in = new RecordReader(bytes);
    if (bytes.isEmpty() || in.flag()) { // JSON does not begin with a zero.
      return new KeyedStage(bytes, List.of(), "");
    }
    in.version("keyed stage", VERSION);
    return new KeyedStage(in.bytes(), in.list(KeyedStage::read), in.text());
  }

  private static void write(RecordWriter out, ScopedKeys keys) {
    out.text(keys.scope()).text(keys.keyId()).text(keys.secret());
    Stream.<@Nullable Object>of(
            keys.sessionToken(), keys.endpoint(), keys.region(), keys.pathStyle())
        .forEach(value -> out.text(value == null ? "" : value.toString()));
  }

  private static ScopedKeys read(RecordReader in) {
    return new ScopedKeys(
        in.text(),
        in.text(),
        in.text(),
        optional(in).orElse(null),
        optional(in).orElse(null),
        optional(in).orElse(null),
        optional(in).map(Boolean::valueOf).orElse(null));
  }

  private static Optional<String> optional(RecordReader in) {
    return Optional.of(in.text()).filter(text -> !text.isEmpty());
  }
}
