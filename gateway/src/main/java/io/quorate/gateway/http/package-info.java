/**
 * Code shared by all HTTP routes: request ids, bounded bodies, query parsing and route mounting.
 */
package io.quorate.gateway.http;
