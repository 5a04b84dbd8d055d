package io.quorate.cli.follow;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class VariableMappingTest {
  private final VariableMapping mapping = new VariableMapping();
  private final List<String> log = new ArrayList<>();

  private Map<String, String> map(String... pairs) {
    return mapping.variables(PullerTest.values(pairs), Set.of("INHERITED"), log::add);
  }

  @Test
  void namesAreConvertedAndValuesAreNot() {
    assertThat(map("db/max-size", "010", "a.b=c", " $HOME\n", "e", ""))
        .isEqualTo(Map.of("DB_MAX_SIZE", "010", "A_B_C", " $HOME\n", "E", ""));
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "path",
        "ld/preload",
        "JAVA_TOOL_OPTIONS",
        "_JAVA_OPTIONS",
        "bash.env",
        "NODE_OPTIONS",
        "https_proxy",
        "QUORATE_URL"
      })
  void aProtectedVariableIsRejected(String key) {
    assertThatThrownBy(() -> map(key, "1")).hasMessageContaining("is protected; add --allow");
  }

  @Test
  void anInheritedVariableIsIgnoredWithOneWarning() {
    assertThat(map("inherited", "1")).isEmpty();
    assertThat(map("inherited", "2")).isEmpty();
    assertThat(log).singleElement().asString().contains("--allow");
  }

  @Test
  void theCallerAllowsSingleVariables() {
    mapping.allowed = List.of("PATH", "INHERITED");
    assertThat(map("path", "1", "inherited", "1")).containsOnlyKeys("PATH", "INHERITED");
  }

  @Test
  void namesCanHaveAPrefixAndKeepTheirCase() {
    mapping.namePrefix = "APP_";
    mapping.keepsCase = true;
    assertThat(map("path", "1", "2fa", "1")).containsOnlyKeys("APP_path", "APP_2fa");
  }

  @Test
  void whatAnEnvironmentCannotHoldIsRejected() {
    assertThatThrownBy(() -> map("a/b", "1", "A_B", "2"))
        .hasMessageContainingAll("\"a/b\"", "\"A_B\"");
    assertThatThrownBy(() -> map("2fa", "1")).hasMessageContaining("digit");
    assertThatThrownBy(() -> map("a", "\0")).hasMessageContaining("NUL");
    assertThatThrownBy(() -> mapping.variables(Map.of("a", new byte[] {-1}), Set.of(), log::add))
        .hasMessageContaining("not UTF-8");
    assertThatThrownBy(() -> map("a", "x".repeat(128 << 10))).hasMessageContaining("128 KiB");
    String[] many =
        IntStream.range(0, 600).mapToObj(i -> "x".repeat(2_000) + i).toArray(String[]::new);
    assertThatThrownBy(() -> map(many)).hasMessageContaining("1 MiB");
  }

  @Test
  void onlyAValueOfOneLineLosesItsLineBreak() {
    mapping.trimsNewline = true;
    assertThat(map("a", " $1 \n", "b", "x\r\n", "c", "x\ny\n", "d", "x\n\n"))
        .isEqualTo(Map.of("A", " $1 ", "B", "x", "C", "x\ny\n", "D", "x\n\n"));
  }
}
