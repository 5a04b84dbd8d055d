package io.quorate.storage.node;

import io.quorate.internal.v1.LoadedSecrets;
import io.quorate.proto.tls.LiveCredentials;
import io.quorate.runtime.admission.PeerAdmission;
import io.quorate.runtime.admission.SecretsWatch;
import io.quorate.storage.platform.config.NodeConfig;
import java.util.concurrent.atomic.AtomicReference;

/** Connects a node to the command that installs its machine's new secrets. */
final class SecretsWiring {
  private SecretsWiring() {}

  static void start(ProcessWiring process, PeerAdmission peers) {
    process.tls.ifPresent(tls -> endOldConnections(process, tls, peers));
    process
        .tls
        .flatMap(tls -> SecretsWatch.ofProcess(() -> process.nodeId, () -> loaded(process, tls)))
        .ifPresent(watch ->
            process.saveEverySecond(
                "reporting the loaded secrets", () -> watch.tick(process.feed.current())));
  }

  /** A cluster whose operator replaces the authority by hand keeps its connections. */
  private static void endOldConnections(
      ProcessWiring process, LiveCredentials tls, PeerAdmission peers) {
    AtomicReference<String> checked = new AtomicReference<>("");
    process.saveEverySecond(
        "ending the connections of dropped authorities",
        () -> {
          if (process.feed.tenants().view().getCluster().hasSecrets()) {
            String authorities = tls.digests().get(1);
            if (!checked.getAndSet(authorities).equals(authorities)) {
              peers.endUntrusted(tls::trusts);
            }
          }
        });
  }

  private static LoadedSecrets.Builder loaded(ProcessWiring process, LiveCredentials tls) {
    NodeConfig config = process.live.get();
    return LoadedSecrets.newBuilder()
        .addAllTlsDigests(tls.digests())
        .addAllMasterKeyIds(config.cluster().masterKeys().keyIds())
        .addAllBackupKeyIds(config.backup().keys().keyIds());
  }
}
