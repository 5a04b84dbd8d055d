package io.quorate.gateway.server;

import io.quorate.gateway.routing.CatalogWatcher;
import io.quorate.internal.v1.LoadedSecrets;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.proto.time.RepeatedTask;
import io.quorate.proto.tls.ClusterCertificate;
import io.quorate.proto.tls.LiveCredentials;
import io.quorate.proto.tls.TlsFiles;
import io.quorate.runtime.admission.SecretsWatch;
import io.vertx.core.Vertx;
import java.util.Optional;
import java.util.concurrent.Executors;

/** Runs a gateway's {@link SecretsWatch} on a worker thread. */
record SecretsReporter(GatewayConfig.Tls files, Certificates certificates, MasterKeySource keys) {
  private static final long INTERVAL_MS = 1_000;

  void start(Vertx vertx, CatalogWatcher catalog) {
    certificates
        .upstream()
        .flatMap(tls -> SecretsWatch.ofProcess(() -> machine(tls), () -> loaded(tls)))
        .map(watch ->
            new RepeatedTask(
                "reporting the loaded secrets",
                () ->
                    watch.tick(
                        catalog.loaded() ? Optional.of(catalog.current()) : Optional.empty())))
        .ifPresent(task -> repeat(vertx, task));
  }

  private static void repeat(Vertx vertx, RepeatedTask task) {
    vertx.setTimer(
        INTERVAL_MS,
        timer ->
            vertx
                .executeBlocking(Executors.callable(task), false)
                .onComplete(ended -> repeat(vertx, task)));
  }

  private static String machine(LiveCredentials tls) {
    return ClusterCertificate.ofSubject(tls.certificate().getSubjectX500Principal().getName())
        .map(ClusterCertificate::name)
        .orElse("");
  }

  private LoadedSecrets.Builder loaded(LiveCredentials upstream) {
    LoadedSecrets.Builder loaded =
        LoadedSecrets.newBuilder()
            .addAllTlsDigests(upstream.digests())
            .addAllMasterKeyIds(keys.keyIds());
    // Clients may get a certificate of the operator's own, which the cluster does not replace.
    if (files
        .edge()
        .map(TlsFiles::certificate)
        .equals(files.upstream().map(TlsFiles::certificate))) {
      certificates.edge().ifPresent(edge -> loaded.addTlsDigests(edge.digests().get(0)));
    }
    return loaded;
  }
}
