// The ids of the requirements that crash states are held to. scenarios/requirements.json has their
// texts.
#pragma once

namespace atrest::crash {

inline constexpr char kAckedSurvives[] = "P1-acked";
inline constexpr char kSafeSurvives[] = "P2-safe";
inline constexpr char kLikeUnencrypted[] = "P3-like-unencrypted";
inline constexpr char kNoPlaintext[] = "P4-no-plaintext";
inline constexpr char kRightPayload[] = "P5-payload";
inline constexpr char kRecovers[] = "P6-recovers";
inline constexpr char kToolsCope[] = "P7-tools";

}  // namespace atrest::crash
