package io.whence.kafka.protocol.commit;

import com.google.common.io.Closer;
import com.google.common.net.HostAndPort;
import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.ThreadFactory;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.acl.AclOperation;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.EndTxnResponseData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.FindCoordinatorResponseData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.ListOffsetsResponseData;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsPartitionResponse;
import org.apache.kafka.common.message.ListOffsetsResponseData.ListOffsetsTopicResponse;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseBroker;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponsePartition;
import org.apache.kafka.common.message.MetadataResponseData.MetadataResponseTopic;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseGroup;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponsePartitions;
import org.apache.kafka.common.message.OffsetFetchResponseData.OffsetFetchResponseTopics;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.AbstractRequest;
import org.apache.kafka.common.requests.ApiVersionsResponse;
import org.apache.kafka.common.requests.FindCoordinatorResponse;
import org.apache.kafka.common.requests.ListOffsetsRequest;
import org.apache.kafka.common.requests.RequestHeader;
import org.apache.kafka.common.requests.RequestUtils;
import org.apache.kafka.common.requests.ResponseHeader;

/**
 * A stand-in for a broker on a loopback port, so that the startup warm-up can run the whole commit
 * path without writing to Kafka. Every topic exists, and every write succeeds but is discarded. It
 * holds no data of the real cluster. Thread-safe.
 */
public final class WarmUpBroker implements AutoCloseable {
  /** The partition count of every topic. */
  public static final int PARTITIONS = 16;

  private static final int MAX_REQUEST_BYTES = 64 << 10;
  private static final int MAX_CONNECTIONS = 100;
  private static final List<ApiKeys> APIS =
      List.of(
          ApiKeys.API_VERSIONS,
          ApiKeys.METADATA,
          ApiKeys.FIND_COORDINATOR,
          ApiKeys.LIST_OFFSETS,
          ApiKeys.OFFSET_FETCH,
          ApiKeys.OFFSET_COMMIT,
          ApiKeys.INIT_PRODUCER_ID,
          ApiKeys.TXN_OFFSET_COMMIT,
          ApiKeys.END_TXN);

  private final String secret = UUID.randomUUID().toString();
  private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress());
  private final Node node =
      new Node(0, listener.getInetAddress().getHostAddress(), listener.getLocalPort());

  private WarmUpBroker() throws IOException {}

  public static WarmUpBroker start(ThreadFactory threads) throws IOException {
    WarmUpBroker broker = new WarmUpBroker();
    threads.newThread(() -> broker.accept(threads)).start();
    return broker;
  }

  /** Returns settings with a secret client ID. The broker disconnects other clients. */
  public Map<String, Object> clientSettings() {
    String address = HostAndPort.fromParts(node.host(), node.port()).toString();
    return Map.of("bootstrap.servers", address, "client.id", secret);
  }

  private void accept(ThreadFactory threads) {
    try (listener;
        Closer connections = Closer.create()) {
      for (int i = 0; i < MAX_CONNECTIONS; i++) {
        Socket socket = connections.register(listener.accept());
        threads.newThread(() -> serve(socket)).start();
      }
    } catch (IOException closed) {
      // The warm-up is over.
    }
  }

  private void serve(Socket socket) {
    try (socket) {
      socket.setTcpNoDelay(true);
      var in = new DataInputStream(new BufferedInputStream(socket.getInputStream()));
      var out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
      for (int size = in.readInt(); size <= MAX_REQUEST_BYTES; size = in.readInt()) {
        ByteBuffer response = respond(ByteBuffer.wrap(in.readNBytes(size)));
        out.writeInt(response.remaining());
        out.write(response.array(), response.arrayOffset(), response.remaining());
        out.flush();
      }
    } catch (IOException | RuntimeException disconnected) {
      // If the warm-up still needs this connection, its commit fails and it logs that.
    }
  }

  private ByteBuffer respond(ByteBuffer bytes) {
    RequestHeader header = RequestHeader.parse(bytes);
    if (!header.clientId().startsWith(secret)) {
      throw new IllegalArgumentException("this port serves only the warm-up");
    }
    AbstractRequest request =
        AbstractRequest.parseRequest(
                header.apiKey(), header.apiVersion(), new ByteBufferAccessor(bytes))
            .request;
    ApiMessage body =
        switch (header.apiKey()) {
          case API_VERSIONS -> apiVersions();
          case METADATA -> metadata((MetadataRequestData) request.data());
          case FIND_COORDINATOR -> coordinators((FindCoordinatorRequestData) request.data());
          case LIST_OFFSETS -> logBounds((ListOffsetsRequestData) request.data());
          case OFFSET_FETCH -> committedOffsets((OffsetFetchRequestData) request.data());
          case END_TXN -> new EndTxnResponseData().setProducerId(0).setProducerEpoch((short) 0);
          default -> header.apiKey().messageType.newResponse();
        };
    ResponseHeader responseHeader = header.toResponseHeader();
    return RequestUtils.serialize(
        responseHeader.data(), responseHeader.headerVersion(), body, header.apiVersion());
  }

  private static ApiMessage apiVersions() {
    var response = new ApiVersionsResponseData();
    APIS.forEach(api -> response.apiKeys().add(ApiVersionsResponse.toApiVersion(api)));
    // Kafka 4's default, with which a commit takes another path.
    var transactions =
        new ApiVersionsResponseData.FinalizedFeatureKey().setName("transaction.version");
    response
        .setFinalizedFeaturesEpoch(0)
        .finalizedFeatures()
        .add(transactions.setMaxVersionLevel((short) 2));
    return response;
  }

  private ApiMessage metadata(MetadataRequestData request) {
    var response = new MetadataResponseData().setClusterId("warm-up");
    response.brokers().add(new MetadataResponseBroker().setHost(node.host()).setPort(node.port()));
    for (var requested : request.topics()) {
      var topic = new MetadataResponseTopic().setName(requested.name());
      for (int i = 0; i < PARTITIONS; i++) {
        topic.partitions().add(new MetadataResponsePartition().setPartitionIndex(i));
      }
      topic.setTopicAuthorizedOperations(1 << AclOperation.READ.code());
      response.topics().add(topic.setTopicId(new Uuid(1, requested.name().hashCode())));
    }
    return response;
  }

  private ApiMessage coordinators(FindCoordinatorRequestData request) {
    return new FindCoordinatorResponseData()
        .setCoordinators(
            request.coordinatorKeys().stream()
                .map(
                    key ->
                        FindCoordinatorResponse.prepareCoordinatorResponse(Errors.NONE, key, node))
                .toList());
  }

  private static ApiMessage logBounds(ListOffsetsRequestData request) {
    var response = new ListOffsetsResponseData();
    for (var requested : request.topics()) {
      var topic = new ListOffsetsTopicResponse().setName(requested.name());
      for (var each : requested.partitions()) {
        var bound = new ListOffsetsPartitionResponse().setPartitionIndex(each.partitionIndex());
        boolean isEnd = each.timestamp() == ListOffsetsRequest.LATEST_TIMESTAMP;
        topic.partitions().add(bound.setOffset(isEnd ? Integer.MAX_VALUE : 0));
      }
      response.topics().add(topic);
    }
    return response;
  }

  /** Partition 0 has no committed offset, and the others have small ones. */
  private static ApiMessage committedOffsets(OffsetFetchRequestData request) {
    var response = new OffsetFetchResponseData();
    for (var requestedGroup : request.groups()) {
      var group = new OffsetFetchResponseGroup().setGroupId(requestedGroup.groupId());
      for (var requested : requestedGroup.topics()) {
        var topic = new OffsetFetchResponseTopics().setName(requested.name());
        for (int index : requested.partitionIndexes()) {
          var offset = new OffsetFetchResponsePartitions().setPartitionIndex(index);
          topic.partitions().add(offset.setCommittedOffset(index - 1L));
        }
        group.topics().add(topic);
      }
      response.groups().add(group);
    }
    return response;
  }

  @Override
  public void close() throws IOException {
    listener.close();
  }
}
