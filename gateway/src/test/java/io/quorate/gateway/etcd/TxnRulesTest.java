package io.quorate.gateway.etcd;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.TextFormat;
import io.quorate.etcd.v3.TxnRequest;
import io.quorate.gateway.etcd.rpc.EtcdError;
import io.quorate.gateway.etcd.rpc.EtcdException;
import java.util.stream.Stream;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TxnRulesTest {
  /** Parses protobuf's text format, in which an operation has no prefix "request_". */
  static TxnRequest txn(String text) throws TextFormat.ParseException {
    return TextFormat.parse(
        text.replaceAll("\\b(put|range|delete_range|txn)\\{", "request_$1{"), TxnRequest.class);
  }

  private static String verdict(String text) throws TextFormat.ParseException {
    try {
      TxnRules.check(txn(text));
      return "ok";
    } catch (EtcdException e) {
      return Stream.of(EtcdError.values())
          .filter(error -> error.matches(e))
          .findFirst()
          .orElseThrow()
          .name();
    }
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ok             | success{put{key:"a"}} failure{put{key:"a"}}
          ok             | success{put{key:"a"}} success{range{key:"a"}}
          ok             | success{delete_range{key:"a"}} success{delete_range{key:"a"}}
          ok             | success{delete_range{key:"a" range_end:"c"}} success{put{key:"c"}}
          ok             | success{delete_range{key:"a" range_end:"\\0"}} success{put{key:"b"}}
          ok             | success{txn{success{put{key:"a"}} failure{put{key:"a"}}}}
          DUPLICATE_KEY  | success{put{key:"a"}} success{put{key:"a"}}
          DUPLICATE_KEY  | failure{put{key:"a"}} failure{delete_range{key:"a"}}
          DUPLICATE_KEY  | success{delete_range{key:"a" range_end:"c"}} success{put{key:"b"}}
          DUPLICATE_KEY  | success{put{key:"a"}} success{txn{failure{put{key:"a"}}}}
          EMPTY_KEY      | compare{}
          EMPTY_KEY      | failure{range{}}
          EMPTY_KEY      | success{txn{success{delete_range{}}}}
          KEY_NOT_FOUND  | success{}
          VALUE_PROVIDED | success{put{key:"a" value:"v" ignore_value:true}}
          LEASE_PROVIDED | success{put{key:"a" lease:1 ignore_lease:true}}
          """)
  void aRequestGetsItsVerdict(String verdict, String request) throws Exception {
    assertThat(verdict(request)).isEqualTo(verdict);
  }

  @ParameterizedTest
  @CsvSource({
    "128, 0, ok",
    "129, 0, TOO_MANY_OPERATIONS",
    "1, 127, ok",
    "1, 128, TOO_MANY_OPERATIONS",
    "64, 63, ok",
    "64, 64, TOO_MANY_OPERATIONS"
  })
  void nestedOperationsCount(int outer, int inner, String verdict) throws Exception {
    assertThat(
            verdict(
                ("success{txn{" + "success{range{key:'a'}}".repeat(inner) + "}}").repeat(outer)))
        .isEqualTo(verdict);
  }
}
