package io.quorate.system.acceptance.kubernetes;

import com.fasterxml.jackson.databind.JsonNode;
import java.io.IOException;
import java.lang.ProcessBuilder.Redirect;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A control plane whose scheduled pods runc runs, for {@code system-test/package kubernetes}. That
 * script prepares the directory in the only argument, and a network namespace for each address.
 *
 * <p>Unlike a kubelet, it makes only readiness probes, without thresholds. It never kills a
 * container, so one that ignores SIGTERM fails the test. Runs on one thread until it is killed.
 */
final class RuncKubelet {
  private static final String OWN_ADDRESS = "10.42.0.1";
  private static final int POLLS_PER_UPDATE = 5;

  private final ControlPlane plane;
  private final Path work;
  private final Map<String, Container> containers = new HashMap<>();
  private int gateways;

  private record Container(Process runc, String address) {}

  private RuncKubelet(ControlPlane plane, Path work) {
    this.plane = plane;
    this.work = work;
  }

  public static void main(String[] arguments) throws Exception {
    Path work = Path.of(arguments[0]);
    ControlPlane plane = new ControlPlane(work.resolve("control-plane"));
    plane.startWithScheduler();
    RuncKubelet kubelet = new RuncKubelet(plane, work);
    for (long poll = 0; ; poll++) {
      for (JsonNode pod : plane.call("GET", PodBundle.NAMESPACE + "pods", "").path("items")) {
        try {
          kubelet.sync(new PodBundle(plane, work, pod), poll % POLLS_PER_UPDATE == 0);
        } catch (IOException e) {
          System.out.println("kubelet: retrying after " + e);
        }
      }
      Thread.sleep(1_000);
    }
  }

  private void sync(PodBundle bundle, boolean updates) throws IOException, InterruptedException {
    JsonNode pod = bundle.pod();
    if (!pod.path("spec").has("nodeName")) {
      return;
    }
    Container container = containers.get(bundle.uid());
    if (pod.path("metadata").has("deletionTimestamp")) {
      terminate(bundle, container);
    } else if (container == null) {
      start(bundle, address(bundle.name()));
    } else if (container.runc().isAlive()) {
      if (updates) {
        var _ = bundle.updateVolumes();
      }
      report(bundle, container, "Running", isReady(pod, container.address()));
    } else if (pod.at("/spec/restartPolicy").asText().equals("Never")) {
      report(bundle, container, container.runc().exitValue() == 0 ? "Succeeded" : "Failed", false);
    } else if (updates) {
      System.out.println("kubelet: restarting " + bundle.name());
      start(bundle, container.address());
    }
  }

  /** Jobs share this process's network, because the API server listens on its loopback. */
  private String address(String pod) {
    if (pod.startsWith("quorate-node-")) {
      return pod.replace("quorate-node-", "10.42.0.1");
    }
    return pod.startsWith("quorate-gateway-") ? "10.42.0.2" + (gateways++ % 10) : OWN_ADDRESS;
  }

  private void start(PodBundle bundle, String address) throws IOException, InterruptedException {
    Files.createDirectories(bundle.directory());
    bundle.write("/run/netns/" + address);
    Process runc =
        new ProcessBuilder("runc", "--root", work.resolve("runc").toString(), "run", bundle.uid())
            .directory(bundle.directory().toFile())
            .redirectErrorStream(true)
            .redirectOutput(Redirect.appendTo(work.resolve(bundle.name() + ".log").toFile()))
            .start();
    containers.put(bundle.uid(), new Container(runc, address));
  }

  private void terminate(PodBundle bundle, @Nullable Container container)
      throws IOException, InterruptedException {
    if (container != null && container.runc().isAlive()) {
      container.runc().destroy(); // runc forwards the signal.
      report(bundle, container, "Running", false);
      return;
    }
    plane.call(
        "DELETE",
        PodBundle.NAMESPACE + "pods/" + bundle.name(),
        "{\"gracePeriodSeconds\": 0, \"preconditions\": {\"uid\": \"" + bundle.uid() + "\"}}");
  }

  private static boolean isReady(JsonNode pod, String address)
      throws IOException, InterruptedException {
    JsonNode probe = pod.at("/spec/containers/0/readinessProbe/httpGet");
    for (JsonNode port : pod.at("/spec/containers/0/ports")) {
      if (port.path("name").equals(probe.path("port"))) {
        String server = address + ":" + port.path("containerPort").asInt();
        String url = probe.path("scheme").asText() + "://" + server + probe.path("path").asText();
        return new ProcessBuilder("curl", "-fksm5", "-o/dev/null", url).start().waitFor() == 0;
      }
    }
    return true;
  }

  private void report(PodBundle bundle, Container container, String phase, boolean isReady)
      throws IOException, InterruptedException {
    String ready = isReady ? "True" : "False";
    if (bundle.pod().at("/status/phase").asText().equals(phase)
        && bundle.pod().at("/status/conditions/0/status").asText().equals(ready)) {
      return;
    }
    plane.call(
        "PATCH",
        PodBundle.NAMESPACE + "pods/" + bundle.name() + "/status",
        """
        {"metadata": {"uid": "%s"},
         "status": {"phase": "%s", "podIP": "%s", "conditions": [{"type": "Ready", "status": "%s"}]}}\
        """
            .formatted(bundle.uid(), phase, container.address(), ready));
  }
}
