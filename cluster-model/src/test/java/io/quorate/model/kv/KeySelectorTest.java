package io.quorate.model.kv;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.client.admin.KeyMatch;
import io.quorate.internal.v1.RestoreDifferences;
import io.quorate.internal.v1.SelectedKeys;
import io.quorate.proto.error.QuorateException;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeySelectorTest {
  private static KeySelector selector(List<String> prefixes, List<String> patterns) {
    SelectedKeys.Builder selected = SelectedKeys.newBuilder();
    prefixes.forEach(prefix -> selected.addPrefixes(ByteString.copyFromUtf8(prefix)));
    patterns.forEach(pattern -> selected.addPatterns(ByteString.copyFromUtf8(pattern)));
    return KeySelector.of(selected.build());
  }

  private static KeySelector pattern(String text) {
    return selector(List.of(), List.of(text));
  }

  @ParameterizedTest
  @CsvSource({
    "/registry/*/shop/, /registry/pods/shop/web, true",
    "/registry/*/shop/, /registry/pods/shop-2/web, false",
    "/registry/*/shop/, /registry/namespaces/shop, false",
    "/registry/*/shop/, /registry/services/specs/shop/web, false",
    "/registry/*/*/shop/, /registry/services/specs/shop/web, true",
    "/registry/*/*/shop/, /registry/pods/blog/shop, false",
    "/registry/namespaces/shop, /registry/namespaces/shop, true",
    "/registry/namespaces/shop, /registry/namespaces/shop-2, false",
    "a/*.json, a/b.json, true",
    "a/*.json, a/b.json/c, false",
    "ab*ba, aba, false",
    "a\\*, a*, true",
    "a\\*, ab, false",
    "a\\\\*, a\\b, true"
  })
  void aPatternMatches(String pattern, String key, boolean isMatch) {
    assertThat(pattern(pattern).matches(key.getBytes(UTF_8))).isEqualTo(isMatch);
  }

  @Test
  void aStarInAPrefixIsNoWildcard() {
    KeySelector selector = selector(List.of("a*"), List.of());
    assertThat(selector.matches("a*b".getBytes(UTF_8))).isTrue();
    assertThat(selector.matches("ab".getBytes(UTF_8))).isFalse();
  }

  @Test
  void randomPatternsMatchAsRegularExpressionsDoAndOnlyWithinTheirSpans() {
    Random random = new Random(1);
    int matches = 0;
    for (int i = 0; i < 20_000; i++) {
      String pattern = text(random, "ab/*");
      String key = text(random, "ab/");
      if (!pattern.matches(".*\\*[^/]*\\*.*")) {
        KeySelector selector = pattern(pattern);
        boolean isMatch =
            key.matches(pattern.replace("*", "[^/]*") + (pattern.endsWith("/") ? ".*" : ""));
        assertThat(selector.matches(key.getBytes(UTF_8)))
            .as("%s on %s", pattern, key)
            .isEqualTo(isMatch);
        if (isMatch) {
          matches++;
          assertThat(selector.spans())
              .anyMatch(span -> span.contains(ByteString.copyFromUtf8(key)));
        }
      }
    }
    assertThat(matches).isGreaterThan(500);
  }

  private static String text(Random random, String letters) {
    return random
        .ints(1 + random.nextInt(5), 0, letters.length())
        .mapToObj(index -> letters.substring(index, index + 1))
        .collect(Collectors.joining());
  }

  @Test
  void spansAscendAndDoNotOverlap() {
    KeySelector selector =
        selector(List.of("r/b/x", "r/c", "r/ab"), List.of("r/c", "r/b/*/y/", "r/a", "r/a"));
    assertThat(selector.spans())
        .map(span -> span.keys().toStringUtf8() + (span.isOneKey() ? "" : "…"))
        .containsExactly("r/a", "r/ab…", "r/b/…", "r/c…");
    assertThat(selector.commonPrefix().toStringUtf8()).isEqualTo("r/");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "a/**/b", "*a*", "a\\", "a\\b"})
  void anInvalidPatternIsRejected(String text) {
    assertThatThrownBy(() -> pattern(text))
        .isInstanceOf(QuorateException.class)
        .hasMessageContaining("invalid");
  }

  @Test
  void theNumberAndTheLengthAreBounded() {
    assertThat(selector(Collections.nCopies(64, "x".repeat(64)), List.of()).spans()).hasSize(1);
    assertThatThrownBy(() -> selector(Collections.nCopies(64, "x"), List.of("y")))
        .hasMessageContaining("too many");
    assertThatThrownBy(() -> pattern("x".repeat(4_097))).hasMessageContaining("too many");
    assertThatThrownBy(() -> selector(List.of(), List.of())).hasMessageContaining("at least one");
  }

  @Test
  void theLowestMatchedPrefixesAreCountedExactlyOverAllGroups() {
    KeySelector selector = selector(List.of("none/"), List.of("*/shop/"));
    MatchTally sum = new MatchTally();
    for (RevertEffect effect : List.of(RevertEffect.UNDELETE, RevertEffect.NONE)) {
      MatchTally group = new MatchTally();
      group.expect(selector);
      for (int i = 299; i >= 100; i--) {
        group.add(selector, (i + "/shop/" + effect).getBytes(UTF_8), effect);
      }
      sum.add(
          RestoreDifferences.newBuilder()
              .addAllSelectors(group.selectors())
              .addAllPrefixes(group.prefixes())
              .build());
    }
    assertThat(MatchTally.infos(sum.selectors())).map(KeyMatch::keys).containsExactly(0L, 400L);
    List<KeyMatch> prefixes = MatchTally.infos(sum.prefixes());
    assertThat(prefixes)
        .hasSize(KeyMatch.MAX_PREFIXES)
        .allMatch(match -> match.keys() == 2 && match.changes().undeleted() == 1);
    assertThat(prefixes.get(99).name()).asString(UTF_8).isEqualTo("199/shop/");
  }
}
