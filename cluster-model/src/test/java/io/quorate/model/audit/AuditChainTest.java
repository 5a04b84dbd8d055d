package io.quorate.model.audit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.Actor;
import io.quorate.internal.v1.AuditPosition;
import io.quorate.internal.v1.AuditRecord;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;

class AuditChainTest {
  private static final AuditRecord RECORD =
      AuditRecord.newBuilder()
          .setSequence(7)
          .setPrevious(ByteString.copyFrom(new byte[] {1, (byte) 0xff}))
          .setTimeMs(1_700_000_000_123L)
          .setActor(
              Actor.newBuilder()
                  .setTenant("system")
                  .setSubject("Zoë \"z\"\n")
                  .setAddress("::1")
                  .setRequestId("1d9f"))
          .setAction("tenant.update")
          .setTarget("tenant/a")
          .setTenant("a")
          .setResult("ok")
          .addDetails(AuditRecord.Detail.newBuilder().setName("n").setValue("1"))
          .build();

  /** What is stored in clusters: never to be changed, only added to. */
  private static final String GOLDEN =
      "{\"sequence\":7,\"previous\":\"01ff\",\"time\":\"2023-11-14T22:13:20.123Z\","
          + "\"actor\":{\"tenant\":\"system\",\"subject\":\"Zoë \\\"z\\\"\\n\",\"address\":\"::1\","
          + "\"request_id\":\"1d9f\"},\"action\":\"tenant.update\",\"target\":\"tenant/a\","
          + "\"tenant\":\"a\",\"result\":\"ok\",\"details\":{\"n\":\"1\"}}";

  private static final String GOLDEN_DIGEST =
      "daf270f069d3d57238e27913f29dbe7bedf8d2260040c1abf0ec03854f723b21";

  /** Ten lines of a log. */
  private static List<byte[]> lines() {
    List<byte[]> lines = new ArrayList<>();
    ByteString previous = ByteString.EMPTY;
    for (int i = 1; i <= 10; i++) {
      byte[] line =
          AuditLine.write(
              AuditRecord.newBuilder()
                  .setSequence(i)
                  .setPrevious(previous)
                  .setTimeMs(i)
                  .setAction("act")
                  .setTarget("t" + i)
                  .setResult("ok")
                  .build());
      lines.add(line);
      previous = AuditLine.digest(line);
    }
    return lines;
  }

  private static AuditPosition verify(List<byte[]> lines, AuditPosition... known)
      throws AuditChain.BrokenException {
    AuditChain chain = new AuditChain(List.of(known));
    for (byte[] line : lines) {
      chain.accept(line);
    }
    chain.end();
    return chain.last();
  }

  private static AuditPosition position(long sequence, byte[] line) {
    return AuditPosition.newBuilder()
        .setSequence(sequence)
        .setDigest(AuditLine.digest(line))
        .build();
  }

  private static void assertBroken(List<byte[]> lines, String message, AuditPosition... known) {
    assertThatThrownBy(() -> verify(lines, known))
        .isInstanceOf(AuditChain.BrokenException.class)
        .hasMessageContaining(message);
  }

  @Test
  void aLineIsTheseBytes() {
    byte[] line = AuditLine.write(RECORD);
    assertThat(new String(line, UTF_8)).isEqualTo(GOLDEN);
    assertThat(AuditLine.hex(AuditLine.digest(line))).isEqualTo(GOLDEN_DIGEST);
    assertThat(AuditLine.read(line)).isEqualTo(RECORD);
  }

  @Test
  void whatComesSeveralTimesIsAList() {
    AuditRecord record =
        RECORD.toBuilder()
            .addDetails(AuditRecord.Detail.newBuilder().setName("grant").setValue("a"))
            .addDetails(AuditRecord.Detail.newBuilder().setName("grant").setValue("b"))
            .build();
    byte[] line = AuditLine.write(record);
    assertThat(new String(line, UTF_8)).endsWith("{\"n\":\"1\",\"grant\":[\"a\",\"b\"]}}");
    assertThat(AuditLine.read(line)).isEqualTo(record);
  }

  @Test
  void linesOfANewerVersionAreRead() {
    String newer =
        GOLDEN
            .replace("\"action\"", "\"more\":{\"a\":[1]},\"action\"")
            .replace("\"::1\"", "\"::1\",\"x\":[2]");
    assertThat(AuditLine.read(newer.getBytes(UTF_8))).isEqualTo(RECORD);
  }

  @Test
  void whatIsNoLineIsRefused() {
    for (String text :
        List.of(
            "",
            "{",
            "[]",
            "7",
            "{}",
            "{\"sequence\":0}",
            GOLDEN + "{}",
            "{\"sequence\":1,\"time\":\"soon\"}",
            "{\"sequence\":1,\"previous\":\"xy\"}")) {
      assertThatThrownBy(() -> AuditLine.read(text.getBytes(UTF_8)))
          .as(text)
          .isInstanceOf(IllegalArgumentException.class);
    }
  }

  @Test
  void aWholeLogIsFineAndSoIsItsRest() throws AuditChain.BrokenException {
    List<byte[]> lines = lines();
    AuditPosition end = position(10, lines.get(9));
    assertThat(verify(lines)).isEqualTo(end);
    assertThat(verify(lines.subList(4, 10), position(4, lines.get(3)), end)).isEqualTo(end);
  }

  @Test
  void aChangeIsFoundWhereverItIs() {
    for (int i = 0; i < 10; i++) {
      List<byte[]> lines = lines();
      AuditPosition end = position(10, lines.get(9));
      String changed = new String(lines.get(i), UTF_8).replace("act", "acT");
      lines.set(i, changed.getBytes(UTF_8));
      assertBroken(lines, "line " + (i + 1), end);
    }
  }

  @Test
  void anOmissionIsFound() {
    for (int i = 1; i < 9; i++) {
      List<byte[]> lines = lines();
      lines.remove(i);
      assertBroken(lines, "line " + (i + 2) + " follows line " + i);
    }
    List<byte[]> lines = lines();
    AuditPosition end = position(10, lines.remove(9));
    assertBroken(lines, "ends at line 9, before line 10", end);
    assertBroken(lines.subList(3, 9), "begins at line 4, so line 1 ", position(1, lines.get(0)));
  }

  @Test
  void aSwapIsFound() {
    for (int i = 0; i < 9; i++) {
      List<byte[]> lines = lines();
      Collections.swap(lines, i, i + 1);
      assertBroken(lines, "follows line");
    }
  }

  @Test
  void aLogThatWasWrittenAnewIsOnlyFoundByWhatWasNoted() throws AuditChain.BrokenException {
    List<byte[]> lines = lines();
    AuditPosition noted = position(5, "what stood there".getBytes(UTF_8));
    verify(lines);
    assertBroken(lines, "line 5 has the digest", noted);
  }
}
