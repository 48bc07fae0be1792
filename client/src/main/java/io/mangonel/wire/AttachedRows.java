package io.mangonel.wire;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.common.primitives.Bytes;
import java.io.ByteArrayInputStream;
import java.io.InputStream;
import java.util.Arrays;
import java.util.Optional;
import org.apache.arrow.flight.FlightEndpoint;

/**
 * The whole answer of a quick query, in the application metadata of its endpoint. It is the rest of
 * an Arrow IPC stream behind the schema, which the flight info has.
 */
public final class AttachedRows {
  private static final byte[] MARK = "mangonel-rows:".getBytes(US_ASCII);

  private AttachedRows() {}

  public static byte[] metadata(byte[] batches) {
    return Bytes.concat(MARK, batches);
  }

  /** Returns empty if the rows must be fetched with the endpoint's ticket. */
  public static Optional<InputStream> of(FlightEndpoint endpoint) {
    byte[] metadata = endpoint.getAppMetadata();
    return metadata != null
            && metadata.length > MARK.length
            && Arrays.equals(metadata, 0, MARK.length, MARK, 0, MARK.length)
        ? Optional.of(
            new ByteArrayInputStream(metadata, MARK.length, metadata.length - MARK.length))
        : Optional.empty();
  }
}
