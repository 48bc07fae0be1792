package io.mangonel.cli.client;

import io.mangonel.cli.options.CommandFailure;
import io.mangonel.client.ClientException;
import org.apache.arrow.flight.FlightRuntimeException;
import org.apache.arrow.flight.FlightStatusCode;

/** What a command says of a client's failure. */
final class Failures {
  private Failures() {}

  static CommandFailure of(ClientException e) {
    String message = String.valueOf(e.getMessage());
    return CommandFailure.failed(
        switch (e.kind()) {
          case UNREACHABLE ->
              message.contains("(TLS: ")
                  ? message + ": check --url, --tls-ca, and --user or --tls-cert"
                  : message + ": start one with 'mangonel standalone', or name another with --url";
          case RETRYABLE, FAILED, ABANDONED ->
              e.getCause() instanceof FlightRuntimeException refused
                      && refused.status().code() == FlightStatusCode.UNAUTHENTICATED
                  ? message + " (see --user, --token-file and --tls-cert)"
                  : message;
        });
  }
}
