package io.quorate.system.workload.transaction;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.HashMap;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Each broken invariant of a bank's state is found. */
final class BankTest {
  private final Map<String, String> state = new HashMap<>();

  @BeforeEach
  void open() {
    for (int i = 0; i < Bank.ACCOUNTS; i++) {
      add(Bank.account(i), Bank.OPENING_BALANCE);
    }
    Bank.requireConsistent("the opening", state);
  }

  private void add(String key, long amount) {
    state.put(key, Long.toString(Long.parseLong(state.getOrDefault(key, "0")) + amount));
  }

  private void assertRejected(String reason) {
    assertThatThrownBy(() -> Bank.requireConsistent("the scan", state))
        .hasMessageContaining(reason);
  }

  @Test
  void halfATransferIsFound() {
    add(Bank.account(0), -1);
    assertRejected("a total of 31999");
  }

  @Test
  void anOverdraftIsFound() {
    add(Bank.account(0), -Bank.OPENING_BALANCE - 1);
    add(Bank.account(1), Bank.OPENING_BALANCE + 1);
    assertRejected("overdraft");
  }

  @Test
  void aDepositBeyondTheLimitIsFound() {
    for (int i = 0; i <= Bank.MAX_DEPOSITS; i++) {
      Bank.requireConsistent("the state within the limit", state);
      add(Bank.account(0), -1);
      add(Bank.DEPOSITS + i, 1);
    }
    assertRejected("too many deposits");
  }
}
