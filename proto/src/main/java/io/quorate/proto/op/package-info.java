/** Data operations and their results, as sent in frames and stored in the log. */
package io.quorate.proto.op;
