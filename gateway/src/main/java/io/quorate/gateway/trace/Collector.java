package io.quorate.gateway.trace;

import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporterBuilder;
import io.opentelemetry.sdk.trace.export.SpanExporter;
import io.quorate.gateway.settings.GatewaySettings;
import io.quorate.proto.config.ConfigException;
import io.quorate.proto.config.HostPort;
import io.quorate.proto.tls.CaFile;
import io.quorate.proto.tls.TlsFileException;
import io.quorate.runtime.settings.Secret;
import io.quorate.runtime.settings.Settings;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import javax.net.ssl.X509TrustManager;

/**
 * The OpenTelemetry collector that a gateway exports its spans to.
 *
 * @param endpoint a URL that accepts OTLP over HTTP
 * @param headers sent with each export, usually credentials
 * @param ca verifies the collector's certificate; without it, the JVM's trust store does
 * @param instanceId the {@code service.instance.id} of this gateway's spans
 */
public record Collector(
    String endpoint, Map<String, Secret> headers, Optional<Path> ca, String instanceId) {

  /**
   * Reads the section {@code tracing}; empty if it has no endpoint.
   *
   * @param listen the gateway's address, for the default instance id
   */
  public static Optional<Collector> read(Settings settings, HostPort listen) {
    return settings.text("tracing.endpoint").map(endpoint -> read(settings, listen, endpoint));
  }

  private static Collector read(Settings settings, HostPort listen, String endpoint) {
    if (!endpoint.matches("https?://[^/]+.*")) {
      throw new ConfigException(
          "tracing.endpoint must be a URL that begins with http:// or https://");
    }
    Optional<Path> ca = settings.text("tracing.ca").map(name -> settings.file("tracing.ca"));
    if (ca.isPresent() && !endpoint.startsWith("https:")) {
      throw new ConfigException("tracing.ca is set, so tracing.endpoint must begin with https://");
    }
    String instanceId =
        settings
            .text("tracing.instance_id")
            .orElseGet(() -> GatewaySettings.hostName(listen) + ":" + listen.port());
    return new Collector(endpoint, headers(settings), ca, instanceId);
  }

  private static Map<String, Secret> headers(Settings settings) {
    Map<String, Secret> headers = new HashMap<>();
    for (String header : settings.list("tracing.headers")) {
      String[] pair = header.split("\\s*=\\s*", 2);
      if (pair.length < 2 || pair[1].isBlank() || !isSendable(pair[0], pair[1])) {
        // The message quotes nothing, since the entry may hold a credential.
        throw new ConfigException(
            "tracing.headers has an invalid entry: write each header as name=value, without commas");
      }
      headers.put(pair[0], new Secret(pair[1]));
    }
    return Map.copyOf(headers);
  }

  /** Whether the exporter's HTTP client accepts the header; otherwise every export would fail. */
  private static boolean isSendable(String name, String value) {
    try {
      HttpRequest.newBuilder().header(name, value);
      return true;
    } catch (IllegalArgumentException invalid) {
      return false;
    }
  }

  SpanExporter exporter() {
    OtlpHttpSpanExporterBuilder builder = OtlpHttpSpanExporter.builder().setEndpoint(endpoint);
    headers.forEach((name, value) -> builder.addHeader(name, value.reveal()));
    try {
      ca.ifPresent(file ->
          builder.setSslContext(
              CaFile.sslContext(file), (X509TrustManager) CaFile.trustManager(file)));
    } catch (TlsFileException e) {
      throw ConfigException.unavailable("tracing.ca: " + e.getMessage(), e);
    }
    return builder.build();
  }
}
