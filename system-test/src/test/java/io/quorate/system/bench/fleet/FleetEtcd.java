package io.quorate.system.bench.fleet;

import io.quorate.cli.certs.CertificateAuthority;
import io.quorate.model.certs.CertificateKind;
import io.quorate.system.bench.etcd.EtcdPeer;
import io.quorate.system.harness.Await;
import io.quorate.system.harness.Distribution;
import io.quorate.system.harness.http.HttpConnection;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Three members of etcd, which all planes share. Each plane has a prefix. */
final class FleetEtcd implements FleetStore {
  private final Path directory = Distribution.find().workDirectory("fleet-etcd");
  private final EtcdPeer peer;
  private final CertificateAuthority authority;
  private @Nullable Process down;

  FleetEtcd() throws IOException, InterruptedException {
    Distribution.deleteTree(directory);
    // kubeadm sets this interval, which is Quorate's default.
    List<String> flags = List.of("--watch-progress-notify-interval=5s");
    peer =
        new EtcdPeer(
            directory,
            Collections.nCopies(3, EtcdPeer.Host.LOOPBACK),
            EtcdPeer.Security.CLIENT_CERTIFICATES,
            flags);
    authority = peer.authority().orElseThrow();
  }

  @Override
  public List<Backend> backends() {
    return peer.clientUrls().stream()
        .map(url -> new Backend(url, peer.httpUrl(url).resolve("/readyz")))
        .toList();
  }

  @Override
  public Path authority() {
    return authority.certificateFile();
  }

  @Override
  public Path credentials() {
    return directory.resolve("planes");
  }

  @Override
  public void admit(int planes) throws IOException {
    for (int plane = 1; plane <= planes; plane++) {
      Path own = Files.createDirectories(credentials().resolve(Integer.toString(plane)));
      authority.issue(CertificateKind.CLIENT, CLIENT, List.of(), List.of(), Duration.ofDays(2));
      for (Path file : List.of(authority.certificate(CLIENT), authority.privateKey(CLIENT))) {
        Files.move(file, own.resolve(file.getFileName()));
      }
    }
  }

  @Override
  public Map<String, Long> pids() {
    Map<String, Long> pids = new LinkedHashMap<>(peer.pids());
    if (down != null) {
      pids.values().remove(down.pid());
    }
    return pids;
  }

  @Override
  public void killLeader() throws InterruptedException {
    down = peer.process(peer.awaitLeader());
    down.destroyForcibly().waitFor();
  }

  @Override
  public void restartLeader() throws IOException, InterruptedException {
    peer.start();
    down = null;
    for (Backend member : backends()) {
      Await.untilTrue(member.url() + " is ready", () -> isReady(member));
    }
  }

  private static boolean isReady(Backend member) throws IOException {
    try (HttpConnection connection = new HttpConnection(member.health(), 5_000)) {
      return connection.send("GET", member.health().getPath(), new byte[0]).status() == 200;
    }
  }

  @Override
  public void crash() throws IOException, InterruptedException {
    peer.kill();
    peer.start();
  }

  @Override
  public long prepareStop() throws InterruptedException {
    down = peer.process(peer.awaitLeader());
    return down.pid();
  }

  @Override
  public void startStopped() throws IOException, InterruptedException {
    if (down != null) {
      down.waitFor(); // It has ended, but this JVM may not have noticed.
      down = null;
    }
    peer.start();
  }

  @Override
  public void close() {
    peer.close();
  }
}
