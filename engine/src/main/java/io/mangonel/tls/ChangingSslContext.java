package io.mangonel.tls;

import java.security.SecureRandom;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLContextSpi;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLServerSocketFactory;
import javax.net.ssl.SSLSessionContext;
import javax.net.ssl.SSLSocketFactory;
import javax.net.ssl.TrustManager;

/**
 * Always acts as a node's current context, for the JDK's HTTPS server, which keeps its context for
 * life.
 */
public final class ChangingSslContext extends SSLContext {
  public ChangingSslContext(NodeTls tls) {
    super(new Forwarding(tls), tls.current().jdk().getProvider(), "TLS");
  }

  private static final class Forwarding extends SSLContextSpi {
    private final NodeTls tls;

    Forwarding(NodeTls tls) {
      this.tls = tls;
    }

    @Override
    protected void engineInit(KeyManager[] keys, TrustManager[] trust, SecureRandom random) {
      throw new IllegalStateException("the keys come from the node's files");
    }

    @Override
    protected SSLSocketFactory engineGetSocketFactory() {
      return tls.current().jdk().getSocketFactory();
    }

    @Override
    protected SSLServerSocketFactory engineGetServerSocketFactory() {
      return tls.current().jdk().getServerSocketFactory();
    }

    @Override
    protected SSLEngine engineCreateSSLEngine() {
      return new HttpsEngine(tls.current().jdk().createSSLEngine());
    }

    @Override
    protected SSLEngine engineCreateSSLEngine(String host, int port) {
      return new HttpsEngine(tls.current().jdk().createSSLEngine(host, port));
    }

    @Override
    protected SSLSessionContext engineGetServerSessionContext() {
      return tls.current().jdk().getServerSessionContext();
    }

    @Override
    protected SSLSessionContext engineGetClientSessionContext() {
      return tls.current().jdk().getClientSessionContext();
    }
  }
}
