package io.quorate.client.admin;

import org.jspecify.annotations.Nullable;

/** A response with an entity tag, which is also sent as the header {@code ETag}. */
public interface Tagged {
  /** The value for {@code If-Match}, with its quotes; null from an older gateway. */
  @Nullable String etag();
}
