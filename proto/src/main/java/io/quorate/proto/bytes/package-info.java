/** Encodings for storage and the wire: length-checked binary records, percent-encoding. */
package io.quorate.proto.bytes;
