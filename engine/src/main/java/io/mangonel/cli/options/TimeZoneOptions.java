package io.mangonel.cli.options;

import java.time.ZoneId;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** In which time zone a cluster's sessions are that set none. */
public final class TimeZoneOptions {
  @Option(
      names = "--time-zone",
      paramLabel = "ZONE",
      description =
          "Time zone of sessions that set none, like Europe/Berlin. All schedulers share it."
              + " Default: the stored zone, else this machine's.")
  private @Nullable String timeZone;

  /** The value, or null for none; refuses what is no zone. */
  public @Nullable String checked() {
    String zone = timeZone;
    boolean known =
        zone == null
            || ZoneId.getAvailableZoneIds().stream().anyMatch(zone::equalsIgnoreCase)
            || ZoneId.SHORT_IDS.containsKey(zone);
    if (!known) {
      throw CommandFailure.usage(
          "--time-zone must be the name of a time zone, like Europe/Berlin or UTC, it is '"
              + zone
              + "'");
    }
    return zone;
  }
}
