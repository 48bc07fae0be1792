import io.mangonel.client.ClientException;
import io.mangonel.client.MangonelClient;
import io.mangonel.client.QueryResult;
import java.time.Duration;
import org.apache.arrow.vector.BigIntVector;

/** Queries a million made-up sales. The argument is a list of schedulers. */
public final class Sales {
  private static final String CREATE_VIEW =
      """
      CREATE TEMP VIEW sales AS
      SELECT ['north', 'south'][i % 2 + 1] AS region, i % 100 AS amount FROM range(1000000) t(i)""";

  public static void main(String[] arguments) {
    String schedulers = arguments.length > 0 ? arguments[0] : "127.0.0.1:32010";
    var options = MangonelClient.Options.DEFAULTS.withTimeout(Duration.ofMinutes(5));
    try (MangonelClient client = MangonelClient.connect(schedulers, options)) {
      client.execute(CREATE_VIEW).readAll();

      String byRegion = "SELECT region, sum(amount) FROM sales GROUP BY region ORDER BY region";
      for (var row : client.execute(byRegion).readValues()) {
        System.out.println(row.get(0) + ": " + row.get(1));
      }

      try (QueryResult result = client.execute("SELECT amount FROM sales")) {
        System.out.println("total: " + sum(result));
      }

      try {
        client.execute("SELECT price FROM sales").readAll();
      } catch (ClientException e) {
        System.out.println("A wrong column ends as " + e.kind() + ": " + e.getMessage());
      }
    }
  }

  /** Reads in constant memory. A batch is valid until the next call of {@code next()}. */
  private static long sum(QueryResult result) {
    long total = 0;
    while (result.next()) {
      var amounts = (BigIntVector) result.batch().getVector("amount");
      for (int row = 0; row < amounts.getValueCount(); row++) {
        total += amounts.get(row);
      }
    }
    return total;
  }
}
