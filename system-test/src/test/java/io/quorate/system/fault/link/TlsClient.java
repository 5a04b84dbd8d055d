package io.quorate.system.fault.link;

import io.quorate.cli.certs.CertificateAuthority;
import io.quorate.cli.certs.PemFiles;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.time.Duration;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/** An HTTP client that trusts one authority, and has a certificate of it. */
record TlsClient(HttpClient http) implements AutoCloseable {
  static TlsClient of(CertificateAuthority authority, String name)
      throws IOException, GeneralSecurityException {
    char[] password = {};
    KeyStore store = KeyStore.getInstance("JKS");
    store.load(null, password);
    store.setCertificateEntry("ca", PemFiles.certificates(authority.certificateFile()).getFirst());
    store.setKeyEntry(
        "own",
        PemFiles.privateKey(authority.privateKey(name)),
        password,
        PemFiles.certificates(authority.certificate(name)).toArray(Certificate[]::new));
    KeyManagerFactory keys = KeyManagerFactory.getInstance("SunX509");
    keys.init(store, password);
    TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
    trust.init(store);
    SSLContext tls = SSLContext.getInstance("TLS");
    tls.init(keys.getKeyManagers(), trust.getTrustManagers(), null);
    return new TlsClient(
        HttpClient.newBuilder().sslContext(tls).version(HttpClient.Version.HTTP_1_1).build());
  }

  static HttpRequest request(String method, String url, String body, String... headers) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(url))
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .timeout(Duration.ofSeconds(30));
    return (headers.length == 0 ? request : request.headers(headers)).build();
  }

  int status(String method, String url, String body, String... headers)
      throws IOException, InterruptedException {
    return http.send(request(method, url, body, headers), HttpResponse.BodyHandlers.discarding())
        .statusCode();
  }

  @Override
  public void close() {
    http.shutdownNow();
  }
}
