package io.quorate.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.net.http.HttpClient;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.Test;

/** A client whose gateways all speak HTTP without TLS. */
final class PlainHttpTest {
  @Test
  void itsTlsContextHasTheParametersThatJava26ReadsForHttp3() {
    try (HttpClient http = QuorateClient.builder(URI.create("http://127.0.0.1:1")).httpClient()) {
      SSLContext context = http.sslContext();

      assertThat(context.getDefaultSSLParameters().getProtocols()).contains("TLSv1.3");
      assertThat(context.getSupportedSSLParameters().getProtocols()).contains("TLSv1.3");
    }
  }
}
