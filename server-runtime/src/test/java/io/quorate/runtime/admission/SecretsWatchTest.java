package io.quorate.runtime.admission;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.LoadedSecrets;
import io.quorate.model.machine.SecretsStages;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class SecretsWatchTest {
  @TempDir Path directory;
  private SecretsWatch watch;
  private long nowMs;

  @BeforeEach
  void create() {
    watch =
        new SecretsWatch(
            directory,
            () -> "h1",
            () -> LoadedSecrets.newBuilder().addMasterKeyIds("k"),
            () -> nowMs);
  }

  @Test
  void aServerWithoutACatalogReportsItsKeys() throws IOException {
    watch.tick(Optional.empty());

    byte[] report = Files.readAllBytes(directory.resolve(SecretsWatch.REPORT));
    assertThat(LoadedSecrets.parseFrom(report).getMasterKeyIdsList()).containsExactly("k");
  }

  @Test
  void anotherPendingMachineTriggersNothing() throws IOException {
    assertThat(triggers(1, "h2")).isFalse();
  }

  @Test
  void theTriggerIsRepeatedWithABackoffAndAtOnceForANewStage() throws IOException {
    List<Long> seconds = new ArrayList<>();
    for (; nowMs <= 200_000; nowMs += 1_000) {
      if (triggers(1, "h1")) {
        seconds.add(nowMs / 1_000);
      }
    }

    assertThat(seconds).containsExactly(0L, 5L, 15L, 35L, 75L, 135L, 195L);
    assertThat(triggers(2, "h1")).isTrue();
  }

  private boolean triggers(long generation, String pending) throws IOException {
    CatalogView.Builder view = CatalogView.newBuilder();
    view.getClusterBuilder()
        .getSecretsBuilder()
        .setStage(SecretsStages.first(generation))
        .addPending(pending);
    watch.tick(Optional.of(view.build()));
    return Files.deleteIfExists(directory.resolve(SecretsWatch.TRIGGER));
  }
}
