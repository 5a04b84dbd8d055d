/** JSON reading and writing. Bytes are a string when they are UTF-8, else {@code {"base64": …}}. */
package io.quorate.gateway.json;
