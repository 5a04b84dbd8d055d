package io.quorate.cli.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.quorate.cli.CliException;
import io.quorate.cli.ExitCode;
import io.quorate.internal.v1.LoadedSecrets;
import io.quorate.model.machine.SharedFile;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.bytes.Sha256;
import io.quorate.runtime.admission.SecretsWatch;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Reads what this machine's servers report through {@link SecretsWatch}. */
record ServerReports(MachineFiles files, Machine machine) {
  private static final Duration LOAD_WAIT = Duration.ofSeconds(45);

  /** A server looks at the catalog once a second, and a gateway's reply may be ahead of it. */
  private static final Duration CATALOG_WAIT = Duration.ofSeconds(10);

  private static final int MAX_BYTES = 65_536;

  private LoadedSecrets read(ServerKind server) throws IOException {
    Path file = files.runtimeDirectory(server).resolve(SecretsWatch.REPORT);
    try (InputStream in = Files.newInputStream(file, LinkOption.NOFOLLOW_LINKS)) {
      return LoadedSecrets.parseFrom(in.readNBytes(MAX_BYTES));
    } catch (NoSuchFileException notRunning) {
      return LoadedSecrets.getDefaultInstance();
    }
  }

  /** Whether a server's own catalog, which comes from admitted nodes, names this signer. */
  boolean vouchFor(long generation, ByteString signerPin) throws IOException, InterruptedException {
    return Poll.until(
        CATALOG_WAIT,
        () -> {
          for (ServerKind server : machine.servers().keySet()) {
            LoadedSecrets report = read(server);
            if (report.getGeneration() == generation && report.getSignerPin().equals(signerPin)) {
              return true;
            }
          }
          return false;
        });
  }

  /** Waits until each server has loaded the files. One that is stopped reads them at its start. */
  void awaitLoaded(boolean hasBackupKey) throws IOException, InterruptedException {
    for (ServerKind server : machine.servers().keySet()) {
      if (!Poll.until(
          LOAD_WAIT,
          () -> missing(server, hasBackupKey).isEmpty() || !ServerUnits.isActive(server))) {
        throw new CliException(
            ExitCode.UNAVAILABLE,
            "the %s has not loaded %s; see journalctl -u %s, and then run: quorate machine renew"
                .formatted(
                    server, missing(server, hasBackupKey).orElse("its files"), server.unit()));
      }
    }
  }

  private Optional<String> missing(ServerKind server, boolean hasBackupKey) throws IOException {
    LoadedSecrets report = read(server);
    String authorities = SharedFile.AUTHORITIES.fileName();
    if (!Set.copyOf(report.getTlsDigestsList())
        .equals(Set.of(digest(server.certificate()), digest(authorities)))) {
      return Optional.of(server.certificate() + " and " + authorities);
    } else if (!uses(report.getMasterKeyIdsList(), SharedFile.MASTER_KEY)) {
      return Optional.of(SharedFile.MASTER_KEY.fileName());
    }
    return server == ServerKind.NODE
            && hasBackupKey
            && !uses(report.getBackupKeyIdsList(), SharedFile.BACKUP_KEY)
        ? Optional.of(SharedFile.BACKUP_KEY.fileName())
        : Optional.empty();
  }

  private boolean uses(List<String> keyIds, SharedFile file) throws IOException {
    return keyIds.equals(MasterKeys.parse(files.read(file.fileName())).keyIds());
  }

  private String digest(String name) throws IOException {
    return HexFormat.of().formatHex(Sha256.of(files.read(name).getBytes(UTF_8)));
  }
}
