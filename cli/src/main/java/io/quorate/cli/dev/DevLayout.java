package io.quorate.cli.dev;

import io.quorate.cli.certs.CertificateAuthority;
import java.nio.file.Path;

/** The directory layout of a dev cluster. */
record DevLayout(Path directory) {
  DevLayout {
    directory = directory.toAbsolutePath().normalize();
  }

  /** The machine-readable list of processes; deleted when the cluster is stopped. */
  Path clusterFile() {
    return directory.resolve("cluster.json");
  }

  /** Locked while processes are being started or stopped. */
  Path lockFile() {
    return directory.resolve("dev.lock");
  }

  Path secretFile() {
    return directory.resolve("cluster.secret");
  }

  /** The CA of a TLS cluster, with its issued certificates. */
  CertificateAuthority certificates() {
    return new CertificateAuthority(directory.resolve("certs"));
  }

  /** The key that encrypts the secrets in the catalog. */
  Path masterKeyFile() {
    return directory.resolve("master.key");
  }

  Path passwordFile() {
    return directory.resolve("admin.password");
  }

  /** The backup store of all nodes. */
  Path backups() {
    return directory.resolve("backups");
  }

  /** The directory of a service: {@code n1}, {@code gateway}. */
  Path home(String service) {
    return directory.resolve(service);
  }

  Path config(String service) {
    return home(service).resolve("config.yaml");
  }

  Path data(String node) {
    return home(node).resolve("data");
  }

  /** Marks a node that is not started any more. It is deleted together with the node's data. */
  Path decommissionedFile(String node) {
    return data(node).resolve("decommissioned");
  }

  /** The service's stdout and stderr. */
  Path log(String service) {
    return home(service).resolve("log").resolve("process.log");
  }
}
