package io.quorate.system.acceptance.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import io.quorate.system.harness.Distribution;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;

/**
 * A pod's first projected token, as a kubelet keeps it: the file is a link through {@code ..data},
 * which a rotation points to a new directory.
 */
record ProjectedToken(ControlPlane plane, JsonNode pod, Path volume) {
  Path file() {
    return volume.resolve(pod.findValue("serviceAccountToken").path("path").asText());
  }

  /** Writes a new token, with the shortest lifetime that Kubernetes allows: ten minutes. */
  void rotate() throws IOException, InterruptedException {
    String path =
        "/api/v1/namespaces/%s/serviceaccounts/%s/token"
            .formatted(
                pod.at("/metadata/namespace").asText(),
                pod.at("/spec/serviceAccountName").asText());
    String request =
        """
        {"spec": {"audiences": [%s], "expirationSeconds": 600,
                  "boundObjectRef": {"apiVersion": "v1", "kind": "Pod", "name": %s}}}\
        """
            .formatted(
                pod.findValue("serviceAccountToken").path("audience"), pod.at("/metadata/name"));
    write(plane.call("POST", path, request).at("/status/token").asText());
  }

  void write(String token) throws IOException {
    Path name = file().getFileName();
    Path data = volume.resolve("..data");
    Path old = Files.exists(data) ? data.toRealPath() : null;
    Path fresh = Files.createTempDirectory(Files.createDirectories(volume), "..");
    Files.writeString(fresh.resolve(name), token);
    Path link = Files.createSymbolicLink(volume.resolve("..data_tmp"), fresh.getFileName());
    Files.move(link, data, StandardCopyOption.ATOMIC_MOVE);
    if (old == null) {
      Files.createSymbolicLink(file(), data.getFileName().resolve(name));
    } else {
      Distribution.deleteTree(old);
    }
  }
}
