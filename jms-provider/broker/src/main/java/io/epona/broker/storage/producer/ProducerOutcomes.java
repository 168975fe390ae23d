package io.epona.broker.storage.producer;

import io.epona.protocol.ErrorCode;
import java.util.Map;

/**
 * The known outcomes of a producer's sequences. One that lies after {@code unknownTo}, up to {@code lastSequence},
 * and is not among the rejections has succeeded.
 *
 * @param lastSequence the last processed sequence; 0 if there is none, or if the producer is forgotten
 * @param rejections the latest rejected sequences
 * @param unknownTo the sequences up to this one may have been rejected
 * @param retentionMs how long a producer without a session is remembered
 */
public record ProducerOutcomes(long lastSequence, Map<Long, ErrorCode> rejections, long unknownTo, long retentionMs) {}
