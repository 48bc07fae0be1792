package io.mangonel.postgres;

import com.ongres.scram.common.ScramFunctions;
import com.ongres.scram.common.ScramMechanism;
import com.ongres.scram.common.util.TlsServerEndpoint;
import io.mangonel.identity.Identity;
import io.mangonel.identity.ScramVerifier;
import io.mangonel.login.ClientOrigin;
import io.mangonel.login.LoginOutcome;
import io.mangonel.login.Logins;
import io.mangonel.planner.postgres.PgException;
import io.mangonel.planner.postgres.SqlState;
import io.mangonel.postgres.frame.PgBuffer;
import io.mangonel.postgres.frame.PgMessage;
import io.mangonel.postgres.frame.PgOutput;
import io.netty.handler.ssl.SslHandler;
import java.security.GeneralSecurityException;
import java.security.NoSuchAlgorithmException;
import java.security.SecureRandom;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.function.Supplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * Logs a client in by its certificate, a token, or SCRAM-SHA-256 with or without channel binding
 * (RFC 5802).
 */
final class PgLogin {
  private static final ScramMechanism SCRAM = ScramMechanism.SCRAM_SHA_256;
  private static final String PLAIN = "SCRAM-SHA-256";
  private static final String BOUND = "SCRAM-SHA-256-PLUS";
  private static final Pattern FIRST =
      Pattern.compile("((?:n|y|p=tls-server-end-point),,)(n=[^,]*,r=([^,]++).*)");
  private static final Pattern LAST =
      Pattern.compile("(c=([^,]+),r=([^,]++).*),p=([A-Za-z0-9+/]{43}=)");
  private static final SecureRandom RANDOM = new SecureRandom();
  private static final int CLEARTEXT = 3;
  private static final int SASL = 10;
  private static final int SASL_CONTINUE = 11;
  private static final int SASL_FINAL = 12;

  private final Logins logins;
  private final ClientOrigin origin;
  private final PgOutput output;
  private final Supplier<PgMessage> input;

  PgLogin(Logins logins, ClientOrigin origin, PgOutput output, Supplier<PgMessage> input) {
    this.logins = logins;
    this.origin = origin;
    this.output = output;
    this.input = input;
  }

  /** Returns what gives the user's present identity, and throws once the login no longer holds. */
  Supplier<Identity> run(PgStartup startup, @Nullable SslHandler tls) {
    LoginOutcome.Accepted login =
        tls == null
            ? accepted(
                logins.refused(
                    "",
                    "none",
                    origin,
                    "this server requires TLS: connect with sslmode=verify-full"),
                SqlState.INVALID_AUTHORIZATION)
            : accepted(attempt(startup, tls.engine().getSession()), SqlState.INVALID_PASSWORD);
    return () -> accepted(logins.refresh(login, origin), SqlState.INVALID_AUTHORIZATION).identity();
  }

  private LoginOutcome attempt(PgStartup startup, SSLSession tls) {
    if (startup.token()) {
      return logins.password(startup.user(), ask(CLEARTEXT, "").string(), origin);
    }
    return logins
        .tls()
        .current()
        .peerName(tls)
        .filter(startup.user()::equals)
        .flatMap(_ -> logins.certificate(tls, origin))
        .orElseGet(() -> scram(startup.user(), endPoint(tls)));
  }

  private LoginOutcome scram(String user, byte[] endPoint) {
    boolean offered = endPoint.length > 0;
    PgMessage initial = ask(SASL, (offered ? BOUND + "\0" : "") + PLAIN + "\0\0");
    String mechanism = initial.string();
    Matcher first = FIRST.matcher(PgMessage.text(initial.bytes(initial.int32())));
    require(first.matches());
    boolean bound = first.group(1).startsWith("p");
    // With "y" the client says that it saw no offer of channel binding.
    require(
        mechanism.equals(bound ? BOUND : PLAIN)
            && (offered ? !first.group(1).startsWith("y") : !bound));

    ScramVerifier verifier = logins.verifier(user);
    String nonce = first.group(3) + base64(ScramFunctions.salt(18, RANDOM));
    String challenge =
        "r="
            + nonce
            + ",s="
            + base64(verifier.salt().toByteArray())
            + ",i="
            + verifier.iterations();
    PgMessage response = ask(SASL_CONTINUE, challenge);
    Matcher last = LAST.matcher(PgMessage.text(response.bytes(response.remaining())));
    String binding =
        base64(new PgBuffer().text(first.group(1)).put(bound ? endPoint : new byte[0]).cut(0));
    require(last.matches() && last.group(2).equals(binding) && last.group(3).equals(nonce));

    String exchange = first.group(2) + "," + challenge + "," + last.group(1);
    byte[] proof = Base64.getDecoder().decode(last.group(4));
    LoginOutcome outcome =
        logins.proof(
            user,
            present ->
                ScramFunctions.verifyClientProof(
                    SCRAM, proof, present.storedKey().toByteArray(), exchange),
            origin);
    if (outcome instanceof LoginOutcome.Accepted) {
      output
          .begin('R')
          .int32(SASL_FINAL)
          .text(
              "v="
                  + base64(
                      ScramFunctions.serverSignature(
                          SCRAM, verifier.serverKey().toByteArray(), exchange)));
      output.end();
    }
    return outcome;
  }

  /**
   * Returns the hash of the server's certificate (RFC 5929), or no bytes if its signature names no
   * hash.
   */
  private static byte[] endPoint(SSLSession tls) {
    try {
      return tls.getLocalCertificates() != null
              && tls.getLocalCertificates()[0] instanceof X509Certificate own
              && own.getSigAlgName().contains("with")
          ? TlsServerEndpoint.getChannelBindingHash(own)
          : new byte[0];
    } catch (NoSuchAlgorithmException unknownHash) {
      return new byte[0];
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("the server's certificate cannot be encoded", e);
    }
  }

  private PgMessage ask(int request, String data) {
    output.begin('R').int32(request).text(data);
    output.end();
    output.flush();
    PgMessage answer = input.get();
    require(answer.type() == 'p');
    return answer;
  }

  private void require(boolean condition) {
    if (!condition) {
      accepted(
          logins.refused(
              "",
              "password",
              origin,
              "the login's messages are malformed, or bound to another TLS connection"),
          SqlState.PROTOCOL_VIOLATION);
    }
  }

  private static LoginOutcome.Accepted accepted(LoginOutcome outcome, SqlState refusal) {
    return switch (outcome) {
      case LoginOutcome.Accepted accepted -> accepted;
      case LoginOutcome.Refused(String message) -> throw new PgException(refusal, message);
      case LoginOutcome.Unavailable(String message) ->
          throw new PgException(SqlState.INSUFFICIENT_RESOURCES, message);
    };
  }

  private static String base64(byte[] bytes) {
    return Base64.getEncoder().encodeToString(bytes);
  }
}
