export * from '@haptic/tls';
