/** The gateway's OpenAPI 3.1 document. */
package io.quorate.gateway.openapi;
