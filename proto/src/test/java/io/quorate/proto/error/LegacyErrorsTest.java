package io.quorate.proto.error;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class LegacyErrorsTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "invalid wait: use a duration such as 500ms or 20s, at most 12s | wait",
        "'tenant' must be one of acme, shop | tenant",
        "user ada: invalid roles: list at most 16 | definition.users[ada]",
        "role web: a grant's end must come after its start | definition.roles[web]",
        "users: can't delete ada: the tenant needs an owner | definition.users",
        "backup_schedule: 'cron' is missing | definition.backup_schedule",
        "user ada is disabled; the reason: none |",
        "group g1: no leader |",
      })
  void theMessagesOfReleasedServersYieldTheirFields(String detail, @Nullable String field) {
    assertThat(LegacyErrors.field(detail)).isEqualTo(field);
  }

  @Test
  void theErrorOfAFailedJobYieldsItsCode() {
    assertThat(LegacyErrors.codeOfJob("revision_compacted: g1: gone"))
        .isEqualTo("revision_compacted");
    assertThat(LegacyErrors.codeOfJob("the backup was not tried: full")).isNull();
  }
}
