package io.quorate.client;

import java.net.http.HttpResponse.BodyHandler;
import java.net.http.HttpResponse.BodySubscribers;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/**
 * The body of a streaming response: a publisher on success, else the buffered error.
 *
 * @param content the body of a successful response; null for an error
 * @param refusal the body of an error response, which is short
 */
record StreamBody(Flow.@Nullable Publisher<List<ByteBuffer>> content, byte[] refusal) {
  private static final byte[] NONE = {};

  static final BodyHandler<StreamBody> HANDLER =
      head ->
          head.statusCode() / 100 == 2
              ? BodySubscribers.mapping(
                  BodySubscribers.ofPublisher(), content -> new StreamBody(content, NONE))
              : BodySubscribers.mapping(
                  BodySubscribers.ofByteArray(), said -> new StreamBody(null, said));
}
