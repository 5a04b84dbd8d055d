package io.quorate.system.acceptance.manual;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.harness.DevCluster;
import io.quorate.system.harness.Programs;
import io.quorate.testreport.LongTest;
import java.nio.file.Files;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Runs the commands of the gRPC guide. They download the gRPC libraries of Go and Python. */
@LongTest
final class GrpcGuideIT {
  private static final String GATEWAY = "Call a gateway with grpcurl";
  private static final String STUBS = "Generate stubs";
  private static final String NODE = "Call a storage node with TLS";

  @Test
  void everyCommandWorks() throws Exception {
    Programs.assume("grpcurl", "protoc", "go", "python3", "curl", "jq");
    var options = new DevCluster.Options(1, 2, Map.of(), false).forBusyMachine();
    try (DevCluster cluster = DevCluster.start("grpc-guide", options)) {
      Runbook guide = new Runbook(cluster, "docs/using/GRPC.md");
      assertThat(guide.sections()).containsExactly(GATEWAY, STUBS, NODE);
      Files.createSymbolicLink(guide.directory().resolve("docs"), Manual.file("docs"));
      Files.createSymbolicLink(
          guide.directory().resolve("proto"), cluster.distribution().root().resolve("proto"));
      guide.checkPrints();
      // The test starts both clusters by this command, on free ports.
      guide.instead("quorate dev --detach", started -> {});
      guide.replace("127.0.0.1:8080", () -> cluster.url().getAuthority());

      assertThat(guide.run(GATEWAY, STUBS)).contains("found city/rome");
      callNodes(guide);
    }
  }

  private static void callNodes(Runbook guide) throws Exception {
    var options =
        new DevCluster.Options(2, Map.of("QUORATE_GATEWAY_DIRECT_ACCESS", "true"), true)
            .forBusyMachine();
    try (DevCluster cluster = DevCluster.start("grpc-guide-tls", options)) {
      guide.replace("data/tls", () -> cluster.data().toString());
      guide.replace("https://127.0.0.1:8443", () -> cluster.url().toString());
      // The guide calls n1 first, so its program must follow a redirect.
      cluster.admin().makeLeaderOfAllGroups("n2");

      guide.run(NODE);

      assertThat(guide.command("echo $NODE $LEADER").strip())
          .isEqualTo(cluster.address("n1") + " " + cluster.address("n2"));
    }
  }
}
