package io.quorate.storage.service.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.quorate.internal.v1.CatalogView;
import io.quorate.proto.grpc.Method;
import io.quorate.storage.node.NodeCalls.Refused;
import io.quorate.storage.node.TestCluster;
import io.quorate.storage.node.Tokens;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The base of tests that call the public API of one storage node, which leads two groups. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
abstract class SingleNodeTest {
  TestCluster cluster;
  CatalogView catalog;

  @BeforeAll
  void start(@TempDir Path directory) {
    cluster = new TestCluster(directory, "dev", 1, 2);
    cluster.startAndAwaitReady();
    catalog = cluster.catalog("n1");
  }

  @AfterAll
  void close() {
    cluster.close();
  }

  Map<String, String> owner() {
    return Tokens.bearer(catalog, "owner");
  }

  <Q, R> R call(Method<Q, R> method, Q request) {
    return cluster.call("n1", method, request, owner());
  }

  <Q, R> void assertRefused(Method<Q, R> method, Q request, String code) {
    assertThatThrownBy(() -> call(method, request))
        .isInstanceOfSatisfying(Refused.class, e -> assertThat(e.code()).isEqualTo(code));
  }
}
