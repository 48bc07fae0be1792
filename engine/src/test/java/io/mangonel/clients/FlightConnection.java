package io.mangonel.clients;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.arrow.flight.CallOption;
import org.apache.arrow.flight.FlightCallHeaders;
import org.apache.arrow.flight.FlightClient;
import org.apache.arrow.flight.FlightInfo;
import org.apache.arrow.flight.FlightStream;
import org.apache.arrow.flight.HeaderCallOption;
import org.apache.arrow.flight.Location;
import org.apache.arrow.flight.sql.FlightSqlClient;
import org.apache.arrow.memory.BufferAllocator;
import org.apache.arrow.memory.RootAllocator;
import org.apache.arrow.vector.VectorSchemaRoot;

/** Arrow's own client, without cookies and with gRPC's default limit on the size of a message. */
@SuppressWarnings("try") // Arrow's classes declare that closing may be interrupted.
final class FlightConnection implements AutoCloseable {
  private final BufferAllocator allocator = new RootAllocator();
  private final FlightClient flight;
  final FlightSqlClient sql;

  FlightConnection(int port) {
    this(port, 4 << 20);
  }

  FlightConnection(int port, int messageBytesMax) {
    flight =
        FlightClient.builder(allocator, Location.forGrpcInsecure("127.0.0.1", port))
            .maxInboundMessageSize(messageBytesMax)
            .build();
    sql = new FlightSqlClient(flight);
  }

  static CallOption header(String name, String value) {
    var headers = new FlightCallHeaders();
    headers.insert(name, value);
    return new HeaderCallOption(headers);
  }

  CallOption logIn() {
    return flight.authenticateBasicToken("ada", "secret").orElseThrow();
  }

  List<String> run(String statement, CallOption... options) throws Exception {
    return rows(sql.execute(statement, options), options);
  }

  List<String> rows(FlightInfo info, CallOption... options) throws Exception {
    List<String> rows = new ArrayList<>();
    read(
        info,
        batch -> {
          for (int row = 0; row < batch.getRowCount(); row++) {
            int at = row;
            rows.add(
                batch.getFieldVectors().stream()
                    .map(vector ->
                        vector.getObject(at) instanceof byte[] bytes
                            ? HexFormat.of().formatHex(bytes)
                            : String.valueOf(vector.getObject(at)))
                    .collect(Collectors.joining("|")));
          }
        },
        options);
    return rows;
  }

  void read(FlightInfo info, Consumer<VectorSchemaRoot> batches, CallOption... options)
      throws Exception {
    try (FlightStream stream = sql.getStream(info.getEndpoints().getFirst().getTicket(), options)) {
      while (stream.next()) {
        batches.accept(stream.getRoot());
      }
    }
  }

  @Override
  public void close() throws Exception {
    sql.close();
    allocator.close();
  }
}
