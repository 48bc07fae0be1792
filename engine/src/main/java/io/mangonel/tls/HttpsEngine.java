package io.mangonel.tls;

import static java.nio.charset.StandardCharsets.US_ASCII;

import java.nio.ByteBuffer;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSession;
import org.jspecify.annotations.Nullable;

/**
 * A server's TLS engine that tells a client of plain HTTP to use HTTPS. The JDK's server would hang
 * up without a word, and shows a connection's first bytes to nothing but its engine.
 */
final class HttpsEngine extends SSLEngine {
  private static final String ADVICE = "This port requires TLS: use https:// in place of http://\n";
  private static final String REFUSAL =
      String.join(
          "\r\n",
          "HTTP/1.1 400 Bad Request",
          "Server: mangonel",
          "Content-Type: text/plain",
          "Content-Length: " + ADVICE.length(),
          "Connection: close",
          "",
          ADVICE);

  private final SSLEngine tls;
  private boolean begun;
  private volatile @Nullable ByteBuffer refusal;

  HttpsEngine(SSLEngine tls) {
    super(tls.getPeerHost(), tls.getPeerPort());
    this.tls = tls;
  }

  @Override
  public SSLEngineResult unwrap(ByteBuffer source, ByteBuffer[] targets, int offset, int length)
      throws SSLException {
    if (!begun && source.hasRemaining()) {
      begun = true;
      // A request begins with its method. No TLS record begins with a letter.
      byte first = source.get(source.position());
      if (first >= 'A' && first <= 'Z') {
        refusal = US_ASCII.encode(REFUSAL);
      }
    }
    return refusal == null
        ? tls.unwrap(source, targets, offset, length)
        : new SSLEngineResult(Status.CLOSED, HandshakeStatus.NEED_WRAP, 0, 0);
  }

  /** The refusal takes the place of the alert that closes a connection. */
  @Override
  public SSLEngineResult wrap(ByteBuffer[] sources, int offset, int length, ByteBuffer target)
      throws SSLException {
    ByteBuffer unsent = refusal;
    if (unsent == null) {
      return tls.wrap(sources, offset, length, target);
    }
    int bytes = unsent.remaining();
    target.put(unsent);
    return new SSLEngineResult(Status.CLOSED, HandshakeStatus.NOT_HANDSHAKING, 0, bytes);
  }

  @Override
  public Runnable getDelegatedTask() {
    return tls.getDelegatedTask();
  }

  @Override
  public void closeInbound() throws SSLException {
    tls.closeInbound();
  }

  @Override
  public boolean isInboundDone() {
    return tls.isInboundDone();
  }

  @Override
  public void closeOutbound() {
    tls.closeOutbound();
  }

  @Override
  public boolean isOutboundDone() {
    return tls.isOutboundDone();
  }

  @Override
  public String[] getSupportedCipherSuites() {
    return tls.getSupportedCipherSuites();
  }

  @Override
  public String[] getEnabledCipherSuites() {
    return tls.getEnabledCipherSuites();
  }

  @Override
  public void setEnabledCipherSuites(String[] suites) {
    tls.setEnabledCipherSuites(suites);
  }

  @Override
  public String[] getSupportedProtocols() {
    return tls.getSupportedProtocols();
  }

  @Override
  public String[] getEnabledProtocols() {
    return tls.getEnabledProtocols();
  }

  @Override
  public void setEnabledProtocols(String[] protocols) {
    tls.setEnabledProtocols(protocols);
  }

  @Override
  public SSLSession getSession() {
    return tls.getSession();
  }

  @Override
  public void beginHandshake() throws SSLException {
    tls.beginHandshake();
  }

  @Override
  public HandshakeStatus getHandshakeStatus() {
    return tls.getHandshakeStatus();
  }

  @Override
  public void setUseClientMode(boolean mode) {
    tls.setUseClientMode(mode);
  }

  @Override
  public boolean getUseClientMode() {
    return tls.getUseClientMode();
  }

  @Override
  public void setNeedClientAuth(boolean need) {
    tls.setNeedClientAuth(need);
  }

  @Override
  public boolean getNeedClientAuth() {
    return tls.getNeedClientAuth();
  }

  @Override
  public void setWantClientAuth(boolean want) {
    tls.setWantClientAuth(want);
  }

  @Override
  public boolean getWantClientAuth() {
    return tls.getWantClientAuth();
  }

  @Override
  public void setEnableSessionCreation(boolean enable) {
    tls.setEnableSessionCreation(enable);
  }

  @Override
  public boolean getEnableSessionCreation() {
    return tls.getEnableSessionCreation();
  }

  @Override
  public void setSSLParameters(SSLParameters parameters) {
    tls.setSSLParameters(parameters);
  }
}
