package io.quorate.cli.machine;

import io.quorate.cli.PrivateFiles;
import io.quorate.cli.Shell;
import io.quorate.cli.certs.CertificateRow;
import io.quorate.cli.context.SavedSessions;
import io.quorate.model.machine.MovedFrom;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/** Writes the files of a machine that moves. */
record MovedFiles(Shell shell, MachineFiles files, MachineState before, Machine to) {
  /** These certificates serve only until the cluster has issued its own. */
  private static final Duration FIRST_LIFETIME = Duration.ofDays(1);

  /** Whether a certificate is due, or lacks the new address. */
  boolean needCertificates() throws IOException {
    ServerCertificates certificates = new ServerCertificates(files, to);
    for (ServerKind server : to.servers().keySet()) {
      List<String> hosts = certificates.find(server).map(CertificateRow::hosts).orElse(List.of());
      if (!Hosts.contains(hosts, to.host(server))) {
        return true;
      }
    }
    return certificates.areDue(Instant.now());
  }

  /** They keep the old addresses too, so the old configuration works after an interruption. */
  void issueCertificates() throws IOException {
    ServerCertificates certificates = new ServerCertificates(files, to);
    for (ServerKind server : to.servers().keySet()) {
      certificates.issue(
          server,
          files.authority(),
          certificates.find(server).map(CertificateRow::hosts).orElse(List.of()),
          FIRST_LIFETIME);
    }
  }

  /** Saves the state last, so a state with the new addresses means that all else is written. */
  void write(Map<ServerKind, String> configurations, List<String> others, MachineState state)
      throws IOException {
    UnfinishedMove.begin(files, to);
    for (Map.Entry<ServerKind, String> one : configurations.entrySet()) {
      files.write(one.getKey().configuration(), one.getValue());
    }
    if (!others.isEmpty()) {
      new ServerConfigs(files, to).updateSeeds(others);
      // A gateway beside a node learns the others from it.
      String first = to.servers().keySet().iterator().next().configuration();
      if (!files.read(first).contains(others.get(0))) {
        shell.say(
            "warning: this command does not maintain the other nodes' addresses in %s; if they are outdated, change them and repeat it"
                .formatted(files.path(first)));
      }
    }
    if (to.has(ServerKind.GATEWAY)) {
      new SavedSessions(shell, before.machine().url(), files.authorities()).moveTo(to.url());
    }
    state.save(files);
  }

  /**
   * Passes on the operator's statement that the node is no clone. Nothing else can show that: a
   * disk image whose original is out of reach looks the same, and would delete the original's
   * backups.
   */
  void markOriginal() throws IOException {
    String old = before.machine().at(ServerKind.NODE).advertised();
    Path data =
        files.path(
            Adoption.settings(files, ServerKind.NODE)
                .getOrDefault("node.data_dir", files.dataDirectory().toString()));
    Path file = data.resolve(MovedFrom.FILE);
    PrivateFiles.write(file, MovedFrom.content(old));
    Files.getFileAttributeView(file, PosixFileAttributeView.class, LinkOption.NOFOLLOW_LINKS)
        .setOwner(Files.getOwner(data));
  }
}
