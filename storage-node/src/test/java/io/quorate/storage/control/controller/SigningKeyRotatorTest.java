package io.quorate.storage.control.controller;

import static org.assertj.core.api.Assertions.assertThat;

import io.quorate.model.secret.MasterKeySource;
import org.junit.jupiter.api.Test;

final class SigningKeyRotatorTest {
  @Test
  void checksContinueAfterTheClockHasGoneBack() {
    SigningKeyRotator rotator = new SigningKeyRotator(null, MasterKeySource.NONE);
    assertThat(rotator.beginCheck(86_400_000)).isTrue();
    assertThat(rotator.beginCheck(86_400_001)).isFalse();

    assertThat(rotator.beginCheck(5_000)).isTrue();
    assertThat(rotator.beginCheck(5_001)).isFalse();
    assertThat(rotator.beginCheck(7_000)).isTrue();
  }
}
