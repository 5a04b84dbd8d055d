package io.quorate.cli.machine;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.MachineSecrets;
import io.quorate.internal.v1.SecretsStage;
import io.quorate.internal.v1.SecretsStage.Phase;
import io.quorate.model.certs.Pem;
import io.quorate.model.machine.SharedFile;
import java.io.IOException;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.EnumMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The texts of a machine's files in one stage of the replacement of its secrets. Pure. */
record StageFiles(MachineSecrets secrets, SecretsStage stage) {

  /** The pin of the authority that issues the servers' certificates. */
  ByteString issuer() {
    return stage.getAuthority() == Phase.ACCEPT
        ? secrets.getCurrentIssuer()
        : secrets.getNextIssuer();
  }

  String authorities() throws IOException {
    return bundle(accepted(SharedFile.AUTHORITIES, stage.getAuthority()));
  }

  /**
   * All files but {@code ca.pem}.
   *
   * @param ownBackupKeys the machine's file, which may have the only copy of an old key
   */
  Map<SharedFile, String> keys(String ownBackupKeys) {
    Map<SharedFile, String> texts = new EnumMap<>(SharedFile.class);
    texts.put(
        SharedFile.AUTHORITY_KEY, accepted(SharedFile.AUTHORITY_KEY, stage.getAuthority()).get(0));
    texts.put(
        SharedFile.CLUSTER_SECRET, accepted(SharedFile.CLUSTER_SECRET, stage.getKeys()).get(0));
    texts.put(SharedFile.MASTER_KEY, keyFile(accepted(SharedFile.MASTER_KEY, stage.getKeys())));
    List<String> backupKeys =
        accepted(
            SharedFile.BACKUP_KEY, stage.getKeys() == Phase.DROP ? Phase.USE : stage.getKeys());
    texts.put(
        SharedFile.BACKUP_KEY,
        keyFile(Stream.concat(backupKeys.stream(), Stream.of(ownBackupKeys)).toList()));
    texts.keySet().removeIf(file -> !secrets.containsNext(file.fileName()));
    return texts;
  }

  /** The one that is used comes first. */
  private List<String> accepted(SharedFile file, Phase phase) {
    String current = secrets.getCurrentOrDefault(file.fileName(), "");
    String next = secrets.getNextOrDefault(file.fileName(), "");
    return switch (phase) {
      case ACCEPT -> List.of(current, next);
      case USE -> List.of(next, current);
      case DROP -> List.of(next);
      case NONE, UNRECOGNIZED -> throw new IllegalArgumentException("unknown phase of " + stage);
    };
  }

  /** Joins key files, with each key once. */
  static String keyFile(List<String> texts) {
    return texts.stream()
        .flatMap(String::lines)
        .map(String::strip)
        .filter(line -> !line.isEmpty())
        .distinct()
        .map(line -> line + "\n")
        .collect(Collectors.joining());
  }

  /** Joins files of authorities, with each certificate once. */
  static String bundle(List<String> texts) throws IOException {
    return Pem.of(certificates(texts));
  }

  static List<X509Certificate> certificates(List<String> texts) throws IOException {
    Set<X509Certificate> all = new LinkedHashSet<>();
    try {
      for (String text : texts) {
        all.addAll(Pem.certificates(text.getBytes(UTF_8)));
      }
    } catch (CertificateException e) {
      throw new IOException("a file of authorities is not valid PEM", e);
    }
    return List.copyOf(all);
  }

  @Override
  public String toString() {
    return "StageFiles[" + stage.getGeneration() + "]";
  }
}
