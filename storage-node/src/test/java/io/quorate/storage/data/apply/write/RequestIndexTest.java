package io.quorate.storage.data.apply.write;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.proto.op.RequestId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class RequestIndexTest {
  private static final int PER_ENTRY = 50;

  private final RequestIndex index = new RequestIndex(7);

  @AfterEach
  void free() {
    index.clear();
  }

  private static RequestId id(int number) {
    return new RequestId(number % 7, number);
  }

  private void addEntry(int entry) {
    index.add(
        IntStream.range(entry * PER_ENTRY, (entry + 1) * PER_ENTRY)
            .mapToObj(RequestIndexTest::id)
            .toList(),
        entry);
  }

  private boolean leadsToItsEntry(int number) {
    int entry = number / PER_ENTRY;
    return index.candidates(id(number)).stream()
        .anyMatch(found -> found.firstIndex() <= entry && entry <= found.lastIndex());
  }

  @Test
  void aWindowOfIdsIsFoundInBoundedMemory() {
    int window = 4_000;
    int entries = 5 * window;
    for (int entry = 0; entry < entries; entry++) {
      addEntry(entry);
      if (entry >= window) {
        index.expire(PER_ENTRY, entry - window + 1);
      }
    }

    assertThat(index.size()).isEqualTo((long) window * PER_ENTRY);
    assertThat(index.bytes()).isLessThan(9 * index.size());
    assertThat(
            IntStream.range((entries - window) * PER_ENTRY, entries * PER_ENTRY)
                .filter(number -> !leadsToItsEntry(number)))
        .isEmpty();
  }

  @Test
  void fewNewIdsHaveACandidate() {
    IntStream.range(0, 10_000).forEach(this::addEntry);

    long candidates =
        IntStream.range(-100_000, 0).filter(n -> !index.candidates(id(n)).isEmpty()).count();

    assertThat(candidates).isLessThan(100);
  }

  @Test
  void anIdThatWasAddedTwiceHasBothEntriesInOrder() {
    index.add(List.of(id(-1)), 0);
    IntStream.range(1, 100).forEach(this::addEntry);
    index.add(List.of(id(-1)), 100);

    List<RequestIndex.Candidate> found = index.candidates(id(-1));

    assertThat(found.get(0).firstIndex()).isZero();
    assertThat(found.get(found.size() - 1).lastIndex()).isEqualTo(100);
  }

  @Test
  void aTrickleDoesNotKeepTheMemoryOfABurst() {
    int burst = 4_000;
    int window = 10;
    IntStream.range(0, burst + window).forEach(this::addEntry);
    for (int entry = 0; entry < burst + 3 * window; entry++) {
      index.expire(PER_ENTRY, entry + 1);
      if (entry >= burst - 1) {
        addEntry(entry + window + 1);
      }
    }

    assertThat(index.bytes()).isLessThan(32 * index.size());
    assertThat(leadsToItsEntry((burst + 3 * window) * PER_ENTRY)).isTrue();
  }
}
