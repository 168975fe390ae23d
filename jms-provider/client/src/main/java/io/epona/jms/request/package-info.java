/**
 * Administrative requests, and their routing to shards. Entry type: {@link io.epona.jms.request.ShardFanOut}, for any
 * thread. This is not a public API.
 */
package io.epona.jms.request;
