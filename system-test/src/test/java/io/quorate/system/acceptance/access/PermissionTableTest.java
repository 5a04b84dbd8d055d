package io.quorate.system.acceptance.access;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.system.acceptance.access.PermissionTable.Line;
import org.junit.jupiter.api.Test;

/** {@link AuthorizationMatrixTest} checks only what the table lists. */
final class PermissionTableTest {
  @Test
  void eachRouteAndMethodHasALine() {
    assertThat(PermissionTable.read().lines())
        .extracting(Line::name)
        .containsExactlyInAnyOrderElementsOf(Operations.names());
  }
}
