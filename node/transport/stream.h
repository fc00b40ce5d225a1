// One RPC between two peers as a stream of frames. Writes are ordered and limited, and reads happen
// one at a time. A stream can be closed at any moment without breaking gRPC's rules. It knows
// nothing about hellos, rosters or retries.
#pragma once

#include <grpcpp/generic/generic_stub.h>
#include <grpcpp/grpcpp.h>

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <mutex>
#include <optional>
#include <string>
#include <utility>

#include "node/core/limits.h"
#include "node/transport/connection_watch.h"
#include "node/transport/link_policy.h"
#include "node/transport/outbox.h"
#include "node/transport/pieces.h"

namespace decentd {

// The metadata key with the hex cluster_id of the caller's roster.
inline constexpr char kClusterMetadata[] = "decentd-cluster";
// The same for its epoch in decimal.
inline constexpr char kEpochMetadata[] = "decentd-epoch";

// The maximum size of received messages. Larger than the maximum frame, so that slightly longer
// frames get a clear error.
inline constexpr int kMaxMessageBytes = static_cast<int>(limits::kMaxFrameBytes + 64 * 1024);

class Stream;
using StreamPtr = std::shared_ptr<Stream>;

// Called on gRPC's threads. The stream holds no lock during a call.
class StreamOwner {
 public:
  virtual ~StreamOwner() = default;
  // A message has arrived. The owner must call stream->ReadNext() exactly once to read the next
  // one.
  virtual void OnMessage(const StreamPtr& stream, grpc::ByteBuffer message) = 0;
  // The last call for this stream. For a dialled stream, `status` comes from the other side or from
  // gRPC. For an accepted stream, it is the status with which this side closed it.
  virtual void OnStreamDone(const StreamPtr& stream, const grpc::Status& status) = 0;
};

// The sums over all streams of a peer. Several threads write them.
struct LinkCounters {
  std::atomic<uint64_t> bytes_sent{0}, bytes_received{0};
  std::atomic<uint64_t> frames_sent{0}, frames_received{0}, frames_dropped{0};
};

struct StreamContext {
  StreamOwner& owner;
  LinkCounters& counters;
  size_t queue_bytes;
  std::shared_ptr<void> lease;  // released after the stream and gRPC's objects
};

// Thread-safe. gRPC allows one write and one read at a time. No operation may start after Finish
// (server) or after the last hold was removed (client). Each part that can still start an operation
// therefore has a hold. The call is released when the stream is closing and no holds are left.
class Stream : public std::enable_shared_from_this<Stream> {
 public:
  virtual ~Stream() = default;
  Stream(const Stream&) = delete;
  Stream& operator=(const Stream&) = delete;

  // True if this side opened the stream.
  virtual bool dialled() const = 0;
  // The address of the other side, as dialled or as seen by the socket.
  const std::string& address() const { return address_; }

  // Adds a frame to the queue, and writes it immediately if no write is running. Returns false if
  // the queue is full or the stream is closing.
  bool Send(EncodedFrame frame);
  // Adds a frame of the link itself, which is written before other frames. The caller limits their
  // number. The next Flush() or Send() writes it, so the owner can hold its lock.
  void QueueControl(EncodedFrame frame);
  size_t control_waiting() const;  // number of control frames
  void Flush();
  // For the received pieces. Only OnMessage may use it.
  PieceAssembly& assembly() { return assembly_; }

  // Starts to read the next message. Must be called once after the start and once after each
  // OnMessage.
  void ReadNext();
  std::shared_ptr<const ReadCount> reads() const { return reads_; }

  // Closes the stream and drops its queue. An accepted stream still writes its control frames, and
  // its caller receives the status. The other side of a dialled stream sees a cancellation.
  void Close(const grpc::Status& status);
  // The time at which either side began to close the stream. Empty while it is open.
  std::optional<SteadyTime> closing_since() const;

  // Cancels a closed stream that does not end. Must not be called from a StreamOwner's function.
  virtual void Cut() = 0;

 protected:
  Stream(StreamContext context, std::string address)
      : context_(std::move(context)), address_(std::move(address)), outbox_(context_.queue_bytes) {}

  // Called when gRPC has finished an operation.
  void ReadDone(bool ok);
  void WriteDone(bool ok);
  void Done(const grpc::Status& status);

  // Starts operations of gRPC. Release is called once, after all other operations.
  virtual void StartReadOperation(grpc::ByteBuffer* message) = 0;
  virtual void StartWriteOperation(const grpc::ByteBuffer* message) = 0;
  virtual void CloseOperation() = 0;  // called when Close starts
  virtual void Release(const grpc::Status& status) = 0;

  void KeepSelf() { self_ = shared_from_this(); }

 private:
  // The functions below REQUIRE that the caller holds mutex_.
  void MarkClosing();
  bool TakeNextWrite();
  bool MayRelease();

  void DropHold();

  const StreamContext context_;
  const std::string address_;
  const std::shared_ptr<ReadCount> reads_ = std::make_shared<ReadCount>(0);
  StreamPtr self_;  // gRPC has a raw pointer until Done
  PieceAssembly assembly_;

  mutable std::mutex mutex_;
  Outbox outbox_;
  grpc::ByteBuffer reading_;        // used by the running read
  grpc::ByteBuffer being_written_;  // used by the running write
  bool writing_ = false;
  bool write_failed_ = false;
  std::optional<SteadyTime> closing_since_;
  bool released_ = false;
  int holds_ = 1;  // one for the first read
  grpc::Status status_;
};

// Converts gRPC's "ipv4:10.0.0.1:1234" to "10.0.0.1:1234". Also supports IPv6.
std::string ReadableAddress(const std::string& grpc_peer);

// The stream of a call that a peer made. gRPC owns it until OnDone.
class AcceptedStream final : public Stream,
                             public grpc::ServerBidiReactor<grpc::ByteBuffer, grpc::ByteBuffer> {
 public:
  static std::shared_ptr<AcceptedStream> Make(StreamContext context,
                                              grpc::CallbackServerContext* call_context);
  bool dialled() const override { return false; }
  void Cut() override;

 private:
  AcceptedStream(StreamContext context, grpc::CallbackServerContext* call_context)
      : Stream(std::move(context), ReadableAddress(call_context->peer())),
        call_context_(call_context) {}

  void OnReadDone(bool ok) override { ReadDone(ok); }
  void OnWriteDone(bool ok) override { WriteDone(ok); }
  void OnDone() override;

  void StartReadOperation(grpc::ByteBuffer* message) override { StartRead(message); }
  void StartWriteOperation(const grpc::ByteBuffer* message) override { StartWrite(message); }
  void CloseOperation() override {}
  void Release(const grpc::Status& status) override;

  std::mutex call_context_mutex_;
  grpc::CallbackServerContext* call_context_;  // null after OnDone, because gRPC destroys it
  grpc::Status finished_with_;
};

// Returns a channel to its owner instead of destroying it. The last channel or server stops gRPC's
// callback threads and waits for them. A callback thread must therefore not destroy a channel,
// which could happen if the stream owned it.
struct LentChannel {
  std::shared_ptr<grpc::Channel> channel;
  std::function<void(std::shared_ptr<grpc::Channel>)> give_back;

  LentChannel(std::shared_ptr<grpc::Channel> lent,
              std::function<void(std::shared_ptr<grpc::Channel>)> back)
      : channel(std::move(lent)), give_back(std::move(back)) {}
  LentChannel(LentChannel&&) = default;
  ~LentChannel() {
    if (channel) give_back(std::move(channel));
  }
};

// The stream of a call that this node made. It has its own channel.
class DialledStream final : public Stream,
                            public grpc::ClientBidiReactor<grpc::ByteBuffer, grpc::ByteBuffer> {
 public:
  // `cluster` is the hex cluster_id of the roster for this call.
  static std::shared_ptr<DialledStream> Make(StreamContext context, std::string address,
                                             LentChannel channel, const std::string& cluster, uint32_t epoch);
  // Connects and starts the call.
  void Start();
  bool dialled() const override { return true; }
  void Cut() override { call_context_.TryCancel(); }

 private:
  DialledStream(StreamContext context, std::string address, LentChannel channel)
      : Stream(std::move(context), std::move(address)),
        channel_(std::move(channel)),
        stub_(channel_.channel) {}

  void OnReadDone(bool ok) override { ReadDone(ok); }
  void OnWriteDone(bool ok) override { WriteDone(ok); }
  void OnDone(const grpc::Status& status) override { Done(status); }

  void StartReadOperation(grpc::ByteBuffer* message) override { StartRead(message); }
  void StartWriteOperation(const grpc::ByteBuffer* message) override { StartWrite(message); }
  void CloseOperation() override { call_context_.TryCancel(); }
  void Release(const grpc::Status&) override { RemoveHold(); }

  LentChannel channel_;  // declared first, so that it is destroyed last
  grpc::GenericStub stub_;
  grpc::ClientContext call_context_;
};

}  // namespace decentd
