/** Network addresses, and the error of an invalid configuration. */
package io.quorate.proto.config;
