package io.quorate.runtime.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmGcMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.micrometer.core.instrument.binder.jvm.JvmThreadMetrics;
import io.micrometer.core.instrument.binder.system.FileDescriptorMetrics;
import io.micrometer.core.instrument.binder.system.ProcessorMetrics;
import io.micrometer.core.instrument.binder.system.UptimeMetrics;
import io.quorate.model.health.LastingImpairment;
import io.quorate.proto.tls.LiveCredentials;
import io.quorate.runtime.clock.ClusterClock;
import io.quorate.runtime.jvm.StandardStreams;
import io.quorate.runtime.link.Relays;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** The meters that gateways and storage nodes export under the same names. */
public final class ProcessMeters {
  private ProcessMeters() {}

  /**
   * Registers the meters of the JVM and of its process.
   *
   * @param gc listens to garbage collections until its owner closes it
   */
  public static void bindJvm(MeterRegistry registry, JvmGcMetrics gc) {
    gc.bindTo(registry);
    new JvmMemoryMetrics().bindTo(registry);
    new JvmThreadMetrics().bindTo(registry);
    new ProcessorMetrics().bindTo(registry);
    new FileDescriptorMetrics().bindTo(registry);
    new UptimeMetrics().bindTo(registry);
    FunctionCounter.builder(
            "quorate_output_dropped_lines",
            StandardStreams.class,
            streams -> StandardStreams.droppedLines())
        .description("Log lines that were dropped because standard output or error was blocked")
        .register(registry);
    bindImpairment(registry, "log", StandardStreams::blockedMs);
  }

  /** Registers a gauge for how long a resource has been impaired. */
  public static void bindImpairment(MeterRegistry registry, String resource, LongSupplier forMs) {
    Gauge.builder(
            "quorate_impaired_seconds",
            () -> {
              long ms = forMs.getAsLong();
              return ms < LastingImpairment.MIN_MS ? 0 : ms / 1e3;
            })
        .description(
            "How long a resource of this server has been slow or blocked; 0 for the first ten seconds")
        .tag("resource", resource)
        .register(registry);
  }

  /**
   * Registers gauges for a certificate's expiry, and for whether its files are unusable.
   *
   * @param tags names and values, alternating
   */
  public static void bindCertificate(MeterRegistry registry, LiveCredentials tls, String... tags) {
    Gauge.builder(
            "quorate_tls_certificate_expiry_seconds",
            () -> tls.state().expiresAt().getEpochSecond())
        .description(
            "Earliest expiry of the certificate in use, its chain and its authority, in seconds since 1970")
        .tags(tags)
        .register(registry);
    Gauge.builder("quorate_tls_files_refused", () -> tls.state().refusal() == null ? 0 : 1)
        .description("1 while the files hold a certificate that can't be used")
        .tags(tags)
        .register(registry);
  }

  /** Registers the gauge of this server's broken links. */
  public static void bindLinks(MeterRegistry registry, Relays relays) {
    Gauge.builder("quorate_broken_links", () -> relays.brokenLinks().size())
        .description("Running nodes that this server reaches only through another node")
        .register(registry);
  }

  public static void bindCatalogAge(MeterRegistry registry, LongSupplier ageMs) {
    Gauge.builder("quorate_catalog_age_seconds", () -> ageMs.getAsLong() / 1e3)
        .description("Time since a quorum of meta last confirmed this server's catalog")
        .register(registry);
  }

  public static void bindReloads(MeterRegistry registry, Supplier<String> rejection) {
    Gauge.builder("quorate_settings_rejected", () -> rejection.get().isEmpty() ? 0 : 1)
        .description("1 if the last reload has rejected this server's configuration file")
        .register(registry);
  }

  public static void bindClockSkew(MeterRegistry registry, ClusterClock clock) {
    Gauge.builder("quorate_clock_skew_seconds", () -> clock.skewMs() / 1e3)
        .description(
            "How far this server's clock was ahead of the cluster time at the last comparison; negative if behind")
        .register(registry);
  }
}
