package io.quorate.runtime.settings;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.quorate.internal.v1.CatalogView;
import io.quorate.internal.v1.SettingsRequest.Action;
import io.quorate.internal.v1.SigningKeyRecord;
import io.quorate.model.secret.MasterKeySource;
import io.quorate.model.secret.MasterKeys;
import io.quorate.proto.config.ConfigException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class KeyFileGuardTest {
  private static final String OLD = MasterKeys.newKey();
  private static final String NEW = MasterKeys.newKey();

  private record Config(Map<String, String> settings) implements Reloadable<Config> {
    @Override
    public Config reloadedFrom(Config next, Map<String, String> shown) {
      return next;
    }
  }

  @TempDir Path directory;
  private LiveConfig<Config> config;
  private Optional<CatalogView> catalog = Optional.empty();
  private Path file;
  private MasterKeySource source;
  private KeyFileGuard guard;

  @BeforeEach
  void start() throws IOException {
    Path settings = Files.writeString(directory.resolve("server.yaml"), "{}");
    config =
        LiveConfig.open(
            settings,
            Map.of(),
            List.of(LogLevels.LEVEL, LogLevels.LEVELS),
            read -> new Config(Map.of()));
    file = directory.resolve("master.key");
    write(OLD);
    source = MasterKeySource.file(file);
    guard = new KeyFileGuard(config, source, () -> catalog);
    sealSigningKeyUnder(OLD);
  }

  /** The time stays the same, as after two writes in one tick of the clock. */
  private void write(String... keys) throws IOException {
    Files.writeString(file, String.join("\n", keys));
    Files.setLastModifiedTime(file, FileTime.fromMillis(1_000));
  }

  private void sealSigningKeyUnder(String key) {
    ByteString sealed = ByteString.copyFrom(MasterKeys.parse(key).seal("key", new byte[1]));
    SigningKeyRecord record = SigningKeyRecord.newBuilder().setSealedPrivateKey(sealed).build();
    catalog = Optional.of(CatalogView.newBuilder().addSigningKeys(record).build());
  }

  private static List<String> ids(String... keys) {
    return MasterKeys.parse(String.join("\n", keys)).keyIds();
  }

  private String reload() {
    return config.handle(Action.RELOAD).getRejection();
  }

  @Test
  void aFileThatDropsANeededKeyIsRejectedUntilItIsRepaired() throws IOException {
    write(NEW);

    guard.review();
    assertThat(config.rejection()).contains(ids(OLD).get(0), "signing keys", "restart");
    assertThat(reload()).contains("signing keys");
    assertThat(source.keyIds()).isEqualTo(ids(OLD));

    write(NEW, OLD);
    assertThat(reload()).isEmpty();
    assertThat(config.rejection()).isEmpty();
    assertThat(source.keyIds()).isEqualTo(ids(NEW, OLD));
  }

  @Test
  void aRotationPasses() throws IOException {
    write(OLD, NEW);
    assertThat(reload()).isEmpty();
    write(NEW, OLD);
    assertThat(reload()).isEmpty();
    sealSigningKeyUnder(NEW);

    write(NEW);

    assertThat(reload()).isEmpty();
    assertThat(source.keyIds()).isEqualTo(ids(NEW));
  }

  @Test
  void keysStayWhileTheirUseIsUnknown() throws IOException {
    sealSigningKeyUnder(NEW);
    guard.add(
        () -> source,
        keyIds -> {
          throw ConfigException.unavailable("the store does not respond", null);
        });
    write(NEW);

    guard.review();

    assertThat(config.rejection()).contains("the store does not respond");
    assertThat(source.keyIds()).isEqualTo(ids(OLD));
  }

  @Test
  void aDeletedFileIsReportedUntilItIsBack() throws IOException {
    Files.delete(file);
    guard.review();
    assertThat(config.rejection()).contains("master.key can't be used", "restart");
    assertThat(source.keyIds()).isEqualTo(ids(OLD));

    write(OLD);
    guard.review();
    assertThat(config.rejection()).isEmpty();
  }
}
